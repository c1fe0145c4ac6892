using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>What this machine offers to containerd.</summary>
internal static class HostRuntime
{
    /// <summary>Looks at the programs and the kernel of this machine.</summary>
    public static RuntimeMachine Read()
    {
        var path = Environment.GetEnvironmentVariable("PATH") ?? "";
        var cniFolder = DebianPackages.CniFolder(DebianPackages.Exists) ?? RuntimeMachine.Container.CniFolder;
        return new RuntimeMachine(cniFolder, KernelChecks.OfMachine.MayLowerOomScores, RuntimeShim.Find(path))
        {
            Nvidia = NvidiaRuntimes.Find(path, "/etc/containerd"),
        };
    }
}
