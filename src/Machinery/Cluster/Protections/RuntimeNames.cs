namespace MiniKube.Machinery.Cluster.Protections;

/// <summary>The names that the guards of the runtimes share with the configuration of containerd.</summary>
internal static class RuntimeNames
{
    public const string Crun = "crun";
    public const string Runc = "runc";
    public const string Runsc = "runsc";
    public const string Command = "arrange-mounts";

    public static string FileOf(int n, ClusterPaths paths, string runtime) => Path.Combine(paths.Node(n), "bin", runtime);

    public static string RunscOptionsOf(int n, ClusterPaths paths) => FileOf(n, paths, "runsc.toml");
}
