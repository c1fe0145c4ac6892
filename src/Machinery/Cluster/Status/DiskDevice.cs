using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>Finds the block device that a folder is on.</summary>
public static class DiskDevice
{
    private const string NoDevice = "0:";

    /// <returns>Its number, such as <c>8:1</c>; null if the folder is not on a block device, as with tmpfs.</returns>
    public static string? Of(string folder) => Find(folder, MountTable.Read());

    internal static string? Find(string folder, IEnumerable<MountEntry> mounts) => mounts
        .Where(m => m.Point == "/" || folder == m.Point || folder.StartsWith(m.Point + "/", StringComparison.Ordinal))
        .OrderBy(m => m.Point.Length)
        .LastOrDefault().Device is { } device && !device.StartsWith(NoDevice, StringComparison.Ordinal) ? device : null;
}
