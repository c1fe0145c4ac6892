using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Ends pods that exceed their limits of local storage, and one pod after another while the node is short of memory, disk
/// space, files or process ids. On a full disk, dead containers are removed first, then unused images.</summary>
/// <param name="pressures">Measures the node. What was true a while ago would end pods for nothing.</param>
/// <param name="freeDisk">Removes unused images. True if there were any.</param>
/// <param name="volumes">Null if no volume is limited to the size of its claim.</param>
public sealed class EvictionLoop(PodManager pods, PodUsageReader usages, Func<NodePressures> pressures,
    Func<CancellationToken, Task<bool>> freeDisk, TimeProvider time, ILogger log, OverfullVolumes? volumes = null)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>The next look waits so many times as long as the last one took: a pod with millions of files must not keep a CPU busy.
    /// </summary>
    private const int PauseFactor = 4;

    /// <summary>The time that the workers and the runtime get to remove dead containers.</summary>
    private static readonly TimeSpan ReclaimTime = TimeSpan.FromSeconds(3);

    /// <summary>How many rounds pass without an eviction if no pod here seems to have filled the disk. Another node may share the disk,
    /// and needs this long to free it.</summary>
    private const int SharedDiskRounds = 4;

    private int _fullDiskRounds;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var pause = Period; ;)
        {
            await Task.Delay(pause, time, cancellationToken);
            var started = time.GetTimestamp();
            try
            {
                await RunOnceAsync(cancellationToken);
            }
            catch (Exception e) when (e is RuntimeException or IOException or UnauthorizedAccessException)
            {
                log.EvictionFailed(e.Message);
            }

            var rest = time.GetElapsedTime(started) * PauseFactor;
            pause = _fullDiskRounds == 1 ? ReclaimTime : rest > Period ? rest : Period;
        }
    }

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var pressure = pressures();
        _fullDiskRounds = pressure.HasFullDisk ? _fullDiskRounds + 1 : 0;
        if (_fullDiskRounds == 1) log.DiskFull();
        pods.SetDiskFull(pressure.HasFullDisk);
        // What is in a volume remains when its pods have been ended, so this comes before the node lacks disk space.
        if (pressure.IsDiskScarce && volumes is not null) await volumes.EvictAsync(cancellationToken);

        // The runtime needs a moment to free the space of what was removed.
        if (_fullDiskRounds == 1 || (pressure.HasFullDisk && await TryFreeDiskAsync(cancellationToken))) pressure = pressure.WithoutDisk();
        var active = pods.List().Where(p => EvictionPlan.MayRun(p) && !EvictionPlan.IsCritical(p)).ToArray();
        var candidates = pressure.IsAny ? active : [.. active.Where(EvictionPlan.LimitsDisk)];
        if (candidates.Length == 0) return;
        // To measure disks takes long, and a lack of memory or process ids cannot wait.
        var hasDisks = !pressure.IsAny || (pressure.HasFullDisk && !pressure.Memory);
        var found = await usages.ReadAsync(candidates, hasDisks, cancellationToken);
        var evicted = false;
        foreach (var usage in found)
        {
            if (EvictionPlan.OverLimit(usage) is not { } failure) continue;
            pods.Evict(usage.Pod, failure);
            evicted = true;
        }
        if (_fullDiskRounds <= SharedDiskRounds && !found.Any(u => EvictionPlan.FillsDisk(u, pressure)))
            pressure = pressure.WithoutDisk();
        if (!evicted && EvictionPlan.First(found, pressure) is var (pod, reason)) pods.Evict(pod, reason);
    }

    /// <summary>A failure to list or remove images must not stop evictions.</summary>
    private async Task<bool> TryFreeDiskAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await freeDisk(cancellationToken);
        }
        catch (RuntimeException e)
        {
            log.CleanUpFailed(e.Message);
            return false;
        }
    }
}
