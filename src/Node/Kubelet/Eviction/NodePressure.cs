using System.Globalization;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>How much room the machine has left.</summary>
public sealed record NodeRoom(long MemoryAvailable, long MemoryTotal, long DiskAvailable, long DiskTotal, long PidsUsed, long PidsMax)
{
    /// <summary>How many files the disk can still have.</summary>
    public long FilesAvailable { get; init; }

    /// <summary>How many files it can have at most; 0 if the file system has no such limit.</summary>
    public long FilesTotal { get; init; }

    /// <summary>The processes and threads of all pods, as a fraction of their limit.</summary>
    public double PodPidsUsed { get; init; }

    /// <summary>The disk of the runtime's images and writable layers; null if they are on the kubelet's disk.</summary>
    public DiskRoom? Images { get; init; }

    /// <summary>The disk that has the images, whichever it is.</summary>
    public DiskRoom ImageDisk => Images ?? new DiskRoom(DiskAvailable, DiskTotal, FilesAvailable, FilesTotal);

    /// <returns>The amounts of an eviction signal; null if the machine has no such limit.</returns>
    internal (long Available, long Total)? Of(string signal) => signal switch
    {
        EvictionSignals.Memory => (MemoryAvailable, MemoryTotal),
        EvictionSignals.NodeDisk => (DiskAvailable, DiskTotal),
        EvictionSignals.ImageDisk => (ImageDisk.Available, ImageDisk.Total),
        EvictionSignals.NodeInodes when FilesTotal > 0 => (FilesAvailable, FilesTotal),
        EvictionSignals.ImageInodes when ImageDisk.FilesTotal > 0 => (ImageDisk.FilesAvailable, ImageDisk.FilesTotal),
        EvictionSignals.Pids when PidsMax > 0 => (PidsMax - PidsUsed, PidsMax),
        _ => null,
    };
}

/// <summary>The free and total bytes and files of a disk.</summary>
public sealed record DiskRoom(long Available, long Total, long FilesAvailable, long FilesTotal)
{
    public static DiskRoom Read(string folder)
    {
        var disk = new DriveInfo(folder);
        var (_, files, freeFiles) = Posix.FileSystem(folder);
        return new DiskRoom(disk.AvailableFreeSpace, disk.TotalSize, freeFiles, files);
    }
}

/// <summary>Which pressures the node is under.</summary>
/// <param name="Disk">It lacks disk space.</param>
/// <param name="Files">The disk can have few more files, however small.</param>
public sealed record NodePressures(bool Memory, bool Disk, bool Pids, bool Files = false)
{
    /// <summary>A large disk that is nearly full of other things can still have much room.</summary>
    private const long EnoughDisk = 20L << 30;

    private const long PullMarginBytes = 512L << 20, PullMarginFiles = 20_000;

    /// <summary>Less than a fifth of the disk is left, and less than 20 GiB; or the disk is near a threshold in percent.</summary>
    public bool IsDiskScarce { get; init; }

    /// <summary>The images have a disk of their own, and that is full.</summary>
    public bool IsImageDisk { get; init; }

    /// <summary>If only soft thresholds are met, the longest grace period of an evicted pod. Otherwise null.</summary>
    public long? MaxGraceSeconds { get; init; }

    public bool HasFullDisk => Disk || Files;

    public bool IsAny => Memory || HasFullDisk || Pids;

    public NodePressures WithoutDisk() => this with { Disk = false, Files = false };

    /// <summary>Pure: the verdict on what was measured.</summary>
    public static NodePressures Judge(NodeRoom room, EvictionThresholds thresholds) =>
        Of(room, thresholds, signal => room.Of(signal) is var (available, total) && thresholds[signal].IsUnder(available, total));

    /// <param name="isMet">Whether the threshold of a signal is met.</param>
    internal static NodePressures Of(NodeRoom room, EvictionThresholds hard, Func<string, bool> isMet)
    {
        var (lacksImageSpace, lacksImageFiles) = (isMet(EvictionSignals.ImageDisk), isMet(EvictionSignals.ImageInodes));
        var lacksPids = (room.PidsMax > 0 && room.PidsUsed > room.PidsMax * PidLimits.UnderPressure)
            || room.PodPidsUsed > PidLimits.UnderPressure;
        return new NodePressures(
            isMet(EvictionSignals.Memory), isMet(EvictionSignals.NodeDisk) || lacksImageSpace, isMet(EvictionSignals.Pids) || lacksPids,
            isMet(EvictionSignals.NodeInodes) || lacksImageFiles)
        {
            IsImageDisk = room.Images is not null && (lacksImageSpace || lacksImageFiles),
            IsDiskScarce = IsScarce(room.DiskAvailable, room.DiskTotal, hard),
        };
    }

    /// <summary>Pulls stop a little before the thresholds, so that a huge image does not get pods evicted.</summary>
    public static bool HasRoomForImages(NodeRoom room, EvictionThresholds thresholds, DiskUsage reserve)
    {
        var (bytes, files) = (PullMarginBytes + reserve.Bytes, PullMarginFiles + reserve.Files);
        var after = room.Images is { } images
            ? room with { Images = images with { Available = images.Available - bytes, FilesAvailable = images.FilesAvailable - files } }
            : room with { DiskAvailable = room.DiskAvailable - bytes, FilesAvailable = room.FilesAvailable - files };
        return !Judge(after, thresholds).HasFullDisk;
    }

    /// <summary>Whether the disk of a folder is so full that volumes must not exceed the size of their claims.</summary>
    public static bool IsScarceAt(string folder, EvictionThresholds hard)
    {
        var disk = new DriveInfo(folder);
        return IsScarce(disk.AvailableFreeSpace, disk.TotalSize, hard);
    }

    /// <summary>On a large disk, a threshold in percent is met while much room is left. The pod that fills a volume must go first.
    /// </summary>
    private static bool IsScarce(long available, long total, EvictionThresholds hard) => available < Math.Min(total / 5, EnoughDisk)
        || available < Math.Max(hard.NodeDisk.Share ?? 0, hard.ImageDisk.Share ?? 0) * total * 4 / 3;
}

/// <summary>Measures the machine: /proc, and the file systems of the kubelet's root and of the images.</summary>
/// <param name="memoryCapacity">The memory of the node, which can be less than that of the machine.</param>
/// <param name="podLimits">What all pods may use together.</param>
/// <param name="podUsage">Measures what they use.</param>
public sealed class NodeRoomReader(string rootDir, long memoryCapacity, CgroupLimits podLimits, Func<CgroupUsage> podUsage)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private volatile string? _imageFolder;

    /// <summary>Asks the runtime where its images are, until it responds. A folder that the kubelet cannot see is ignored.</summary>
    public async Task FindImagesAsync(IContainerRuntime runtime, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                _imageFolder = (await runtime.ImageFileSystemsAsync(cancellationToken)).Select(disk => disk.FsId?.Mountpoint)
                    .FirstOrDefault(folder => Directory.Exists(folder) && !Posix.AreOnSameDevice(folder, rootDir));
                return;
            }
            catch (RuntimeException)
            {
                await Task.Delay(RetryPause, time, cancellationToken);
            }
        }
    }

    public NodeRoom Read()
    {
        var memory = MemoryInfo();
        var disk = DiskRoom.Read(rootDir);
        var pods = podUsage();
        var podMemory = (podLimits.MemoryBytes ?? long.MaxValue) - pods.MemoryBytes;
        return new NodeRoom(
            Math.Min(memory.GetValueOrDefault("MemAvailable", long.MaxValue), podMemory), memoryCapacity,
            disk.Available, disk.Total, PidsUsed(), PidsMax())
        {
            FilesAvailable = disk.FilesAvailable,
            FilesTotal = disk.FilesTotal,
            Images = Directory.Exists(_imageFolder) ? DiskRoom.Read(_imageFolder) : null,
            PodPidsUsed = (double)pods.Tasks / (podLimits.Pids ?? long.MaxValue),
        };
    }

    /// <summary>/proc/meminfo in bytes.</summary>
    public static IReadOnlyDictionary<string, long> MemoryInfo()
    {
        var info = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var line in File.ReadLines("/proc/meminfo"))
        {
            var words = line.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries);
            if (words.Length >= 2 && long.TryParse(words[1], CultureInfo.InvariantCulture, out var kilobytes))
                info[words[0]] = kilobytes * 1024;
        }
        return info;
    }

    /// <summary>The ids of process groups and sessions whose leader has ended. They are still in use, but no cgroup counts them.</summary>
    public static IEnumerable<int> LeaderlessIds()
    {
        var processes = Directory.EnumerateDirectories("/proc")
            .Select(d => int.TryParse(Path.GetFileName(d), CultureInfo.InvariantCulture, out var id) ? id : 0).Where(id => id > 0).ToList();
        return processes.SelectMany(p => new[] { Posix.GroupOf(p), Posix.SessionOf(p) }).Where(id => id > 0).Except(processes);
    }

    private static long PidsUsed()
    {
        var tasks = Tasks();
        return tasks < KernelLimit("pid_max") / PidLimits.PidMaxDivisor ? tasks : tasks + LeaderlessIds().Count();
    }

    // The fourth field of loadavg is running/total tasks.
    private static long Tasks() =>
        File.ReadAllText("/proc/loadavg").Split(' ') is [_, _, _, var tasks, ..]
            && long.TryParse(tasks.Split('/')[^1], CultureInfo.InvariantCulture, out var n) ? n : 0;

    public static PidLimits ReadPidLimits(int nodes, long reserved) =>
        PidLimits.Of(KernelLimit("pid_max"), KernelLimit("threads-max"), nodes, reserved);

    /// <summary>How many processes and threads the machine can have.</summary>
    public static long PidsMax() => Math.Min(KernelLimit("pid_max"), KernelLimit("threads-max"));

    private static long KernelLimit(string name) =>
        long.TryParse(File.ReadAllText("/proc/sys/kernel/" + name).Trim(), CultureInfo.InvariantCulture, out var n) ? n : 0;
}
