using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>The state folder of a machine that joins or leaves.</summary>
public static class MachineFolder
{
    private const string Marker = "joining";

    /// <summary>The spec comes last, so that an interrupted removal can be repeated.</summary>
    private static readonly string[] Entries =
        ["store-1", "nodes", "images", "runtimes", "backups", "logs", "run", "conf", "pki", "dotnet", "firewall", "cluster.json", Marker];

    /// <summary>Creates the folders, and saves the spec.</summary>
    public static void Create(LocalCluster cluster)
    {
        cluster.Paths.CreateFolders();
        cluster.Spec.Save(cluster.Paths);
    }

    /// <summary>Whether a join or a restore has begun, and has neither ended nor been undone.</summary>
    public static bool IsJoining(ClusterPaths paths) => File.Exists(Path.Combine(paths.Root, Marker));

    public static void BeginJoin(ClusterPaths paths) => PemFiles.WritePublic(Path.Combine(paths.Root, Marker), "");

    public static void EndJoin(ClusterPaths paths)
    {
        File.Delete(Path.Combine(paths.Root, Marker));
        DurableFiles.SyncFolder(paths.Root);
    }

    /// <exception cref="ClusterException">The folder has keys or data that no spec explains.</exception>
    public static void RequireUnused(ClusterPaths paths)
    {
        if (!IsJoining(paths) && Array.Find(Entries, name => Path.Exists(Path.Combine(paths.Root, name))) is { } found)
            throw new ClusterException($"{Path.Combine(paths.Root, found)} exists, but belongs to no cluster; move it away");
    }

    /// <summary>Deletes what belongs to the cluster. Persistent volumes stay, and so does whatever else the user keeps there.</summary>
    /// <returns>Whether volumes are left.</returns>
    public static bool Clear(ClusterPaths paths)
    {
        foreach (var path in Entries.Select(name => Path.Combine(paths.Root, name)))
        {
            if (new DirectoryInfo(path) is { Exists: true, LinkTarget: null }) FolderRemoval.Remove(path);
            else if (Directory.Exists(paths.Root)) File.Delete(path);
        }

        string[] folders = [.. Directory.Exists(paths.Volumes) ? Directory.GetDirectories(paths.Volumes) : [], paths.Volumes, paths.Root];
        foreach (var folder in folders) DeleteIfEmpty(folder);
        return Directory.Exists(paths.Volumes);
    }

    private static void DeleteIfEmpty(string folder)
    {
        try
        {
            Directory.Delete(folder);
        }
        catch (IOException)
        {
            // It has files, is a mount point, or does not exist.
        }
    }
}
