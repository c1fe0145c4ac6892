using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>A state folder that had other files before its cluster was created, such as a project or a whole disk. A wipe deletes only the
/// cluster's entries from it.</summary>
internal static partial class SharedFolder
{
    public const string Marker = "shared-folder";

    /// <summary>Call it before the spec is saved. Does nothing if the folder has a cluster already. The marker lists the folders that have
    /// the name of one of the cluster's, but the files of somebody else.</summary>
    public static void Note(ClusterPaths paths)
    {
        if (File.Exists(paths.SpecFile)) return;
        string[] taken = new KeptData(paths) is { IsLeftOver: false, HasFormerCluster: false }
            ? [.. ((string[])[paths.Backups, paths.Volumes]).Where(MachineFolder.HasFiles).Select(folder => Path.GetFileName(folder))]
            : [];
        if (taken.Length > 0 || !StateFiles.Names(paths.Root).All(OwnName().IsMatch))
            PemFiles.WritePublic(Path.Combine(paths.Root, Marker), string.Join('\n', taken));
    }

    /// <summary>The entries of the state folder that a wipe deletes.</summary>
    public static IEnumerable<string> Deletable(ClusterPaths paths) => RegularFiles.ReadEnd(Path.Combine(paths.Root, Marker)) is { } taken
        ? StateFiles.Names(paths.Root).Where(name => OwnName().IsMatch(name)).Except(taken.Split('\n'))
        : StateFiles.Names(paths.Root);

    [GeneratedRegex("""
        ^(cluster\.json | pki | conf | logs | traces | run | images | volumes | backups | nodes | runtimes | dotnet | firewall | systemd
          | store-[0-9](\.disk(\.[a-z]+)?)? | mystery | drill\.db | restored-revision | joining | unfinished | shared-folder)
        (\.[0-9a-f]+\.tmp | \.part)?$
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OwnName();
}
