namespace MiniKube.Machinery.Cluster.Status;

/// <summary>Finds the block device that a folder is on.</summary>
public static class DiskDevice
{
    private const string NoDevice = "0:";

    /// <returns>Its number, such as <c>8:1</c>; null if the folder is not on a block device, as with tmpfs.</returns>
    public static string? Of(string folder) => Find(folder, File.ReadLines("/proc/self/mountinfo"));

    /// <param name="mounts">Lines of <c>/proc/self/mountinfo</c> (proc(5)).</param>
    internal static string? Find(string folder, IEnumerable<string> mounts) => mounts
        .Select(l => l.Split(' '))
        .Where(f => f[4] == "/" || folder == f[4] || folder.StartsWith(f[4] + "/", StringComparison.Ordinal))
        .OrderBy(f => f[4].Length)
        .LastOrDefault()?[2] is { } device && !device.StartsWith(NoDevice, StringComparison.Ordinal) ? device : null;
}
