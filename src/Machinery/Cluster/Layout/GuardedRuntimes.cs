using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The runtime handlers of a node. For each, containerd runs a script of <see cref="RuntimeGuards"/>.</summary>
public static class GuardedRuntimes
{
    public const string Crun = RuntimeNames.Crun;
    public const string Runc = RuntimeNames.Runc;

    /// <summary>gVisor, if its <see cref="RuntimeShim"/> is installed.</summary>
    public const string Runsc = RuntimeNames.Runsc;

    /// <summary>The hidden command of mk that calls <see cref="ArrangeMounts"/>.</summary>
    public const string Command = RuntimeNames.Command;

    /// <summary>The path of a script. The file name is also the name of the runtime handler.</summary>
    public static string FileOf(int n, ClusterPaths paths, string runtime) => RuntimeNames.FileOf(n, paths, runtime);

    /// <summary>The options of gVisor's shim.</summary>
    public static string RunscOptionsOf(int n, ClusterPaths paths) => RuntimeNames.RunscOptionsOf(n, paths);

    public static void Write(int n, ClusterPaths paths)
    {
        RuntimeGuards.Write(n, paths);
        NvidiaRuntimes.Write(n, paths);
    }

    /// <inheritdoc cref="RuntimeGuards.ArrangeMounts"/>
    public static void ArrangeMounts(string runtime, string bundle) => RuntimeGuards.ArrangeMounts(runtime, bundle);
}
