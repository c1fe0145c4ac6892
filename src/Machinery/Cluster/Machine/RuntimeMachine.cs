using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Packages;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>What the configuration of containerd needs to know about the machine that it runs on.</summary>
/// <param name="Shims">Further runtime handlers.</param>
internal sealed record RuntimeMachine(string CniFolder, bool MayLowerOomScores, IReadOnlyList<RuntimeShim> Shims)
{
    /// <summary>Null unless it is a machine of <c>mk init</c> or <c>mk join</c>.</summary>
    public MachineSpec? Member { get; init; }

    /// <summary>A node of <c>docker compose</c>, which may lack CAP_SYS_RESOURCE.</summary>
    public static RuntimeMachine Container { get; } = new("/usr/lib/cni", MayLowerOomScores: false, []);

    public static RuntimeMachine Read() => new(DebianPackages.CniFolder(File.Exists) ?? Container.CniFolder,
        KernelChecks.OfMachine.MayLowerOomScores, RuntimeShim.Find(Environment.GetEnvironmentVariable("PATH") ?? ""));
}
