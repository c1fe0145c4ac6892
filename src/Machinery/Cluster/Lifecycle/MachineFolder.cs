using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>The state folder of a machine that joins or leaves.</summary>
public static class MachineFolder
{
    private const string Marker = JoinMarker.FileName;

    /// <summary>These are deleted last, and in this order, so that an interrupted removal can be repeated.</summary>
    internal static readonly string[] LastEntries = ["cluster.json", Marker, UnfinishedChange.FileName, SharedFolder.Marker];

    private static readonly string[] Entries = ["store-1", "nodes", "images", "runtimes", "logs", "run", "conf", "dotnet", "firewall"];

    /// <summary>Creates the folders, and saves the spec.</summary>
    public static void Create(LocalCluster cluster)
    {
        cluster.Paths.CreateFolders();
        SharedFolder.Note(cluster.Paths);
        cluster.Spec.Save(cluster.Paths);
    }

    /// <summary>Whether a join or a restore has begun, and has neither ended nor been undone.</summary>
    public static bool IsJoining(ClusterPaths paths) => JoinMarker.Exists(paths);

    public static void BeginJoin(ClusterPaths paths) => PemFiles.WritePublic(Path.Combine(paths.Root, Marker), "");

    public static void EndJoin(ClusterPaths paths)
    {
        File.Delete(Path.Combine(paths.Root, Marker));
        DurableFiles.SyncFolder(paths.Root);
    }

    /// <exception cref="ClusterException">The folder has keys or data that no spec explains.</exception>
    public static void RequireUnused(ClusterPaths paths)
    {
        if (!IsJoining(paths) && OfCluster(paths).Append(paths.SpecFile).FirstOrDefault(HasFiles) is { } found)
            throw new ClusterException($"{found} exists, but belongs to no cluster; move it away, or choose another folder with --state");
    }

    /// <summary>From here on, the machine is not started again with what is left of its files. Its processes must have stopped.</summary>
    public static void BeginClear(ClusterPaths paths)
    {
        FreeSpace(paths);
        UnfinishedChange.Begin(paths, MachineChange.Clear);
        // These are deleted by their names, because a link to the store's disk is not followed.
        foreach (var path in StoreData(paths).Append(Path.Combine(paths.Store(1), "lock"))) StateFiles.Remove(path);
    }

    /// <summary>Deletes the archives of images, which a start makes again, so that a machine with a full disk can be cleared.</summary>
    public static void FreeSpace(ClusterPaths paths) => StateFiles.Remove(paths.Images);

    /// <summary>The folder of the store's member, and what restores and recoveries have left beside it.</summary>
    public static IEnumerable<string> StoreData(ClusterPaths paths) => StateFiles.Names(paths.Store(1))
        .Where(name => name.Split('.', '-')[0] is "member" or "recovered" or "recovering")
        .Select(name => Path.Combine(paths.Store(1), name));

    /// <summary>Deletes what belongs to the cluster. <see cref="KeptData"/> stays, and so does whatever else the user keeps there.
    /// </summary>
    /// <returns>Whether volumes are left.</returns>
    public static bool Clear(ClusterPaths paths)
    {
        if (!Directory.Exists(paths.Root)) return false;
        BeginClear(paths);
        foreach (var path in OfCluster(paths).Concat(Deletable("systemd", "restored-revision")))
            if (HasFiles(path) || !StateFiles.IsLink(path) || !Directory.Exists(path)) StateFiles.Remove(path);
        foreach (var path in Deletable(LastEntries)) File.Delete(path);
        DurableFiles.SyncFolder(paths.Root);
        var nodes = StateFiles.Names(paths.Volumes).Select(name => Path.Combine(paths.Volumes, name));
        foreach (var folder in nodes.Concat([paths.Volumes, paths.Backups, paths.Pki, paths.Root])) StateFiles.RemoveIfEmpty(folder);
        return StateFiles.Names(paths.Volumes).Length > 0;

        string[] Deletable(params string[] names) =>
            [.. SharedFolder.Deletable(paths, names.Select(name => Path.Combine(paths.Root, name)))];
    }

    /// <summary>Whether an entry of a state folder holds only what a new cluster must not find there.</summary>
    internal static bool IsOfCluster(string name) =>
        Entries.Contains(name) || name == "pki" || name.StartsWith("store-", StringComparison.Ordinal);

    private static IEnumerable<string> OfCluster(ClusterPaths paths) => Entries.Select(name => Path.Combine(paths.Root, name))
        .Concat(StateFiles.Names(paths.Pki).Where(name => name != ClusterKeys.RecoveryKeyFile).Select(paths.PkiFile));

    /// <summary>An interrupted command leaves empty folders, and so does a user who prepares a disk.</summary>
    internal static bool HasFiles(string path) => File.Exists(path)
        || StateFiles.Names(path).Select(name => Path.Combine(path, name)).Any(inner => StateFiles.IsLink(inner) || HasFiles(inner));
}
