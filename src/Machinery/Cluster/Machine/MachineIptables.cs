using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Links the plain names of iptables to the machine's variant, or to another if that does not work with the kernel. The folder of
/// the links is first on <see cref="LocalMachine.SearchPath"/>, so scripts, CNI plugins and shells on nodes all use that one. It stays
/// until a reboot, also if the machine's alternative is switched: the rules of the former variant would go on applying.</summary>
internal static class MachineIptables
{
    public const string Folder = "/run/mk/bin";

    /// <summary>In <see cref="Folder"/>: the variant that the machine had when the links were made, if they lead to that one.</summary>
    private const string PinFile = ".variant";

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
        else Pin(Folder, SystemProgram());
        return programs is null ? [NoneWorks] : [];
    }

    public static IEnumerable<MachineProblem> FindSwitch() => FindSwitch(Folder, SystemProgram());

    /// <summary>Keeps the variant of a program, unless one has been chosen before.</summary>
    internal static void Pin(string folder, string? program)
    {
        if (StateFiles.Names(folder).Length > 0 || VariantOf(program) is not { } variant) return;
        variant.LinkInto(folder);
        File.WriteAllText(Path.Combine(folder, PinFile), variant.ToString());
    }

    internal static IEnumerable<MachineProblem> FindSwitch(string folder, string? program)
    {
        if (RegularFiles.ReadEnd(Path.Combine(folder, PinFile)) is not { } pinned || VariantOf(program)?.ToString() is not { } now
            || now == pinned) yield break;
        yield return new(false, $"the machine has switched to {now}, and the cluster still uses {pinned}",
            "A firewall that uses the other variant can drop the packets of pods.", "reboot the machine");
    }

    private static string? SystemProgram() => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Where(folder => folder.StartsWith('/') && folder != Folder).Select(folder => folder + "/iptables").FirstOrDefault(File.Exists);

    /// <summary>Null if the program is not a link to one of the two, as with a wrapper.</summary>
    private static IptablesPrograms? VariantOf(string? program) =>
        (program is null ? null : File.ResolveLinkTarget(program, returnFinalTarget: true)?.Name) switch
        {
            "xtables-nft-multi" => IptablesPrograms.Nft,
            "xtables-legacy-multi" => IptablesPrograms.Legacy,
            _ => null,
        };

    public static void Unlink()
    {
        if (Directory.Exists(Folder)) Directory.Delete(Folder, recursive: true);
    }
}
