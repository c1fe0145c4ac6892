namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>The file that a state folder has from the beginning of a join or a restore to its end.</summary>
internal static class JoinMarker
{
    public const string FileName = "joining";

    public static bool Exists(ClusterPaths paths) => File.Exists(Path.Combine(paths.Root, FileName));
}
