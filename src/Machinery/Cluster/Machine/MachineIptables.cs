using MiniKube.Machinery.Hosting;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Where the machine's iptables does not work with its kernel, the plain names are linked to a variant that does. The folder of
/// the links is first on <see cref="LocalMachine.SearchPath"/>, so scripts, CNI plugins and shells on nodes all use that one.</summary>
internal static class MachineIptables
{
    public const string Folder = "/run/mk/bin";

    private static readonly MachineProblem NoneWorks =
        new(true, "iptables cannot write rules with this kernel, neither with nftables nor without",
        "Services and the way out of the machine need NAT and connection tracking.",
        "reboot if the kernel has been upgraded; else use a kernel with the modules nf_nat and nf_conntrack");

    public static async Task<IReadOnlyList<MachineProblem>> ProblemsAsync(CancellationToken cancellationToken) =>
        await IptablesPrograms.ChooseAsync(cancellationToken).ConfigureAwait(false) is null ? [NoneWorks] : [];

    public static async Task<IReadOnlyList<MachineProblem>> LinkAsync(CancellationToken cancellationToken)
    {
        var programs = await IptablesPrograms.ChooseAsync(cancellationToken).ConfigureAwait(false);
        // With links from an earlier run, the plain names work.
        if (programs != IptablesPrograms.Default) programs?.LinkInto(Folder);
        return programs is null ? [NoneWorks] : [];
    }

    public static void Unlink()
    {
        if (Directory.Exists(Folder)) Directory.Delete(Folder, recursive: true);
    }
}
