using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>A state folder that had other files before its cluster was created, such as a project or a whole disk. A wipe deletes only the
/// cluster's entries from it.</summary>
internal static partial class SharedFolder
{
    public const string Marker = "shared-folder";

    /// <summary>Call it before the spec is saved. Does nothing if the folder has a cluster already. The marker lists the entries that have
    /// the name of one of the cluster's, but the files of somebody else. Such a list outlives the cluster, because the next one could not
    /// tell whose these files are.</summary>
    public static void Note(ClusterPaths paths)
    {
        if (File.Exists(paths.SpecFile) || Taken(paths) is [_, ..]) return;
        var names = StateFiles.Names(paths.Root);
        string[] taken = new KeptData(paths) is { IsLeftOver: false, HasFormerCluster: false }
            ? [.. names.Where(name => MayBeTaken().IsMatch(name) && MachineFolder.HasFiles(Path.Combine(paths.Root, name)))]
            : [];
        if (taken.Length > 0 || !names.All(OwnName().IsMatch))
            PemFiles.WritePublic(Path.Combine(paths.Root, Marker), string.Join('\n', taken));
    }

    /// <summary>The entries of the state folder that a wipe deletes.</summary>
    public static IEnumerable<string> Deletable(ClusterPaths paths) => Taken(paths) is { } taken
        ? StateFiles.Names(paths.Root).Where(name => OwnName().IsMatch(name)).Except(taken is [] ? [] : [.. taken, Marker])
        : StateFiles.Names(paths.Root);

    /// <summary>Those of the given entries of the state folder that may be deleted.</summary>
    public static IEnumerable<string> Deletable(ClusterPaths paths, IEnumerable<string> entries) =>
        entries.Intersect(Deletable(paths).Select(name => Path.Combine(paths.Root, name)));

    private static string[]? Taken(ClusterPaths paths) =>
        RegularFiles.ReadEnd(Path.Combine(paths.Root, Marker))?.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>A folder with files under any other name of <see cref="OwnName"/> is refused, or is one that mk has written.</summary>
    [GeneratedRegex(@"^(backups|volumes|systemd|traces|mystery|drill\.db|store-[02-9])$")]
    private static partial Regex MayBeTaken();

    [GeneratedRegex("""
        ^(cluster\.json | pki | conf | logs | traces | run | images | volumes | backups | nodes | runtimes | dotnet | firewall | systemd
          | store-[0-9](\.disk(\.[a-z]+)?)? | mystery | drill\.db | restored-revision | joining | unfinished | shared-folder)
        (\.[0-9a-f]+\.tmp | \.part)?$
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OwnName();
}
