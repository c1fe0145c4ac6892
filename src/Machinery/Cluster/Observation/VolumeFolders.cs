using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Where the add-on for storage keeps its volumes: each has the folder <c>NODE/NAME</c>, on that node.</summary>
/// <param name="Root">The same on all machines.</param>
public sealed record VolumeFolders(string Root)
{
    /// <summary>So many fit into the reply of an agent.</summary>
    private const int MaxListed = 4000;

    /// <summary>Names appear in commands that the administrator is told to run, and another machine may have reported them.</summary>
    public static bool IsVolumeName(string name) =>
        name.StartsWith("pvc-", StringComparison.Ordinal) && NameRules.Dns1123Subdomain(name) is null;

    public string PathOf(string node, string volume) => Path.Combine(Root, node, volume);

    /// <summary>The node that has the folder of a volume; null for other volumes.</summary>
    public string? NodeOf(PersistentVolume volume) =>
        Path.GetFileName(Path.GetDirectoryName(volume.Spec?.Local?.Path)) is { } node && NameRules.Dns1123Subdomain(node) is null
            && IsVolumeName(volume.Name) && volume.Spec!.Local!.Path == PathOf(node, volume.Name) ? node : null;

    /// <summary>Whether each folder of a node of this machine has any files, by its name.</summary>
    /// <returns>Null if they cannot be listed. That needs root.</returns>
    public IReadOnlyDictionary<string, bool>? Read(string node)
    {
        try
        {
            var folders = new DirectoryInfo(Path.Combine(Root, node)).EnumerateDirectories().Where(f => IsVolumeName(f.Name)).ToList();
            return folders.Count > MaxListed ? null : folders.ToDictionary(f => f.Name, HasFiles);
        }
        catch (DirectoryNotFoundException)
        {
            return new Dictionary<string, bool>();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool HasFiles(DirectoryInfo folder)
    {
        try
        {
            return folder.EnumerateFileSystemInfos().Any();
        }
        catch (DirectoryNotFoundException)
        {
            return false; // It has just been deleted.
        }
    }
}
