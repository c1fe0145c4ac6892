using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>What the summary is read from.</summary>
public sealed record SummarySources(
    KubeletSettings Settings, KubeletPaths Paths, IContainerRuntime Runtime, PodCgroups Cgroups, NodeRoomReader Room, long MemoryBytes,
    IDiskWalks<PodStorage> Walks, TimeProvider Time)
{
    public KernelCounters Kernel { get; init; } = new();
}

/// <summary>Measures the node, its pods and their containers for <c>/stats/summary</c>. Thread-safe: requests take turns.</summary>
/// <param name="volumes">Lists the volumes of all pods.</param>
public sealed partial class SummaryReader(SummarySources parts, Func<IReadOnlyList<Pod>> pods, Func<IReadOnlyList<VolumeRecord>> volumes)
{
    private readonly KernelCounters _kernel = parts.Kernel;
    private readonly CpuRates _rates = new(parts.Time);
    private readonly KeyedLocks _turns = new();

    private Time Now => new(parts.Time.GetUtcNow());

    /// <param name="isComplete">False for only CPU and memory.</param>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task<Summary> ReadAsync(bool isComplete, CancellationToken cancellationToken)
    {
        using var turn = await _turns.EnterAsync("", cancellationToken);
        var running = await ListRunningAsync(cancellationToken);
        var runtime = await new RuntimeProcess(parts.Settings.RuntimeEndpoint).IdAsync(cancellationToken);
        _rates.BeginRound();
        var node = NodeStats(runtime);
        var list = running.ConvertAll(PodStats);
        if (!isComplete) return new Summary(node, list);

        var images = (await parts.Runtime.ImageFileSystemsAsync(cancellationToken)) is [var first, ..] ? first : null;
        var nodeDisk = DiskRoom.Read(parts.Paths.Root);
        var imageDisk = Directory.Exists(images?.FsId?.Mountpoint) ? DiskRoom.Read(images.FsId.Mountpoint) : nodeDisk;
        var imageFs = PodStorage.On(imageDisk, Used(images), Now);
        var storage = await MeasureStorageAsync(running, cancellationToken);
        var room = parts.Room.Read();
        node = node with
        {
            Network = _kernel.NetworkOf("self", Now),
            Fs = PodStorage.On(nodeDisk, DiskUsage.OfFileSystem(parts.Paths.Root), Now),
            Runtime = new RuntimeStats(imageFs, imageFs),
            Rlimit = new RlimitStats(Now, room.PidsMax, room.PidsUsed),
        };
        return new Summary(node,
            [.. list.Zip(running, (stats, pod) => Complete(stats, pod, storage.GetValueOrDefault(pod.Pod.Uid), nodeDisk, imageDisk))]);
    }

    private static DiskUsage Used(Cri.FilesystemUsage? usage) =>
        new((long)(usage?.UsedBytes?.Value ?? 0), (long)(usage?.InodesUsed?.Value ?? 0));

    private Counters NodeCounters()
    {
        var (root, machine) = (Driver.PathOf(parts.Settings.CgroupRoot), NodeRoomReader.MemoryInfo());
        var usage = NodeUsage.Read(parts.Cgroups, root, parts.MemoryBytes - parts.Cgroups.HugePages.Bytes.Values.Sum());
        var cgroup = _kernel.OfCgroup("/" + root.Trim('/')) ?? new Counters(0, 0, 0, 0, 0, 0);
        return cgroup with
        {
            CpuNanoseconds = (long)(usage.CpuSeconds * 1e9),
            Usage = Math.Max(cgroup.Usage, usage.WorkingSetBytes),
            WorkingSet = usage.WorkingSetBytes,
            Limit = usage.WorkingSetBytes + usage.AvailableBytes,
            Swap = machine.GetValueOrDefault("SwapTotal") - machine.GetValueOrDefault("SwapFree"),
            SwapLimit = machine.GetValueOrDefault("SwapTotal"),
        };
    }

    private NodeStats NodeStats(int runtime)
    {
        var boot = _kernel.BootTime;
        (string Name, (Counters Counters, DateTimeOffset Started)? Usage)[] system =
        [
            ("kubelet", _kernel.OfProcess(Environment.ProcessId)),
            ("runtime", _kernel.OfProcess(runtime)),
            ("pods", _kernel.OfCgroup(Driver.PathOf(CgroupPath.Kubepods(parts.Settings.CgroupRoot))) is { } all ? (all, boot) : null),
        ];
        return Fill(new NodeStats(parts.Settings.NodeName), "node", NodeCounters(), boot) with
        {
            SystemContainers = [.. system.Where(s => s.Usage is not null)
                .Select(s => Fill(new ContainerStats(s.Name), s.Name, s.Usage!.Value.Counters, s.Usage.Value.Started))],
        };
    }

    /// <param name="key">Identifies it from one request to the next.</param>
    private T Fill<T>(T stats, string key, Counters c, DateTimeOffset started) where T : ResourceStats => stats with
    {
        StartTime = new Time(started),
        Cpu = new CpuStats(Now, _rates.NanoCores(key, c.CpuNanoseconds, started), c.CpuNanoseconds, c.CpuPressure),
        Memory = new MemoryStats(Now, Left(c.Limit, c.WorkingSet), c.Usage, c.WorkingSet, c.Rss, c.PageFaults, c.MajorPageFaults,
            c.MemoryPressure),
        Io = c.IoPressure is { } pressure ? new IoStats(Now, pressure) : null,
        Swap = new SwapStats(Now, Left(c.SwapLimit, c.Swap), c.Swap),
    };

    private static long? Left(long? limit, long used) => limit is { } most ? Math.Max(0, most - used) : null;
}
