using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes.Disks;

/// <summary>Finds the disks that the writes to a folder go to. Limits apply to whole disks, not to partitions.</summary>
internal sealed class BlockDevices(string mountInfo = "/proc/self/mountinfo", string sys = "/sys")
{
    private const string NoDevice = "0:";

    /// <returns>Their numbers, such as <c>8:0</c>.</returns>
    /// <exception cref="ClusterException">The file system does not write to a block device on behalf of a process.</exception>
    public IReadOnlyList<string> Of(string folder)
    {
        var mounts = MountTable.Read(mountInfo).ToList();
        if (Find(folder, mounts) is { } device) return [Disk($"{sys}/dev/block/{device}") ?? device];
        var (type, source) = FileSystem(mounts.OrderBy(m => m.Point.Length)
            .LastOrDefault(m => $"{folder}/".StartsWith(m.Point.TrimEnd('/') + "/", StringComparison.Ordinal)).Device);
        return (type == "btrfs" ? OfBtrfs(Path.GetFileName(source)) : null)
            ?? throw new ClusterException($"{folder} is on {type}, where the writes of one process cannot be slowed down");
    }

    /// <summary>The device of the mount that has the folder; null if that is not a block device.</summary>
    public static string? Find(string folder, IEnumerable<MountEntry> mounts) => mounts
        .Where(m => m.Point == "/" || folder == m.Point || folder.StartsWith(m.Point + "/", StringComparison.Ordinal))
        .OrderBy(m => m.Point.Length)
        .LastOrDefault().Device is { } device && !device.StartsWith(NoDevice, StringComparison.Ordinal) ? device : null;

    private (string Type, string Source) FileSystem(string? device) =>
        File.ReadAllText(mountInfo).Split('\n').Select(line => line.Split(' ')).Where(fields => fields.ElementAtOrDefault(2) == device)
            .Select(fields => fields.SkipWhile(f => f != "-").ToArray()).FirstOrDefault() is [_, var type, var source, ..]
            ? (type, source)
            : ("an unknown file system", "");

    /// <summary>A btrfs has a device number of its own, and may span several disks. Its mount names one of them.</summary>
    private List<string>? OfBtrfs(string name) => Directory.GetDirectories($"{sys}/fs/btrfs")
        .Select(system => Path.Combine(system, "devices")).Where(Directory.Exists).Select(Directory.GetDirectories)
        .FirstOrDefault(devices => devices.Any(d => Path.GetFileName(d) == name || Read($"{d}/dm/name") == name))
        ?.Select(Disk).OfType<string>().Distinct().Order(StringComparer.Ordinal).ToList();

    /// <param name="device">A link to the folder of a disk or a partition.</param>
    private static string? Disk(string device) =>
        Directory.Exists(device) && Directory.ResolveLinkTarget(device, returnFinalTarget: true)?.FullName is { } folder
            ? Read(File.Exists($"{folder}/partition") ? $"{Path.GetDirectoryName(folder)}/dev" : $"{folder}/dev")
            : null;

    private static string? Read(string file) => File.Exists(file) ? File.ReadAllText(file).Trim() : null;
}
