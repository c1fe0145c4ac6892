using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Evicts pods because of what is in their persistent volumes.</summary>
public interface IVolumeEvictions
{
    /// <summary>Called in each round, before any other eviction.</summary>
    Task EvictAsync(bool isDiskScarce, CancellationToken cancellationToken);
}

/// <summary>Ends pods that exceed their limits of local storage, and one pod after another while the node is short of memory, disk
/// space, files or process ids. On a full disk, dead containers are removed first, then unused images.</summary>
/// <param name="pressures">Measures the node. What was true a while ago would end pods for nothing.</param>
/// <param name="freeDisk">Removes unused images. True if there were any.</param>
/// <param name="volumes">Null if no volume is limited to the size of its claim.</param>
public sealed class EvictionLoop(PodManager pods, PodUsageReader usages, Func<NodePressures> pressures,
    Func<CancellationToken, Task<bool>> freeDisk, TimeProvider time, ILogger log, IVolumeEvictions? volumes = null)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>Unlike in Kubernetes, the node is also measured between rounds. In ten seconds, a pod can fill what is left of the disk
    /// that the store shares with it.</summary>
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromSeconds(2);

    /// <summary>The time that the workers and the runtime get to remove dead containers.</summary>
    private static readonly TimeSpan ReclaimTime = TimeSpan.FromSeconds(3);

    /// <summary>How many rounds pass without an eviction if no pod here seems to have filled the disk. Another node may share the disk,
    /// and needs this long to free it.</summary>
    private const int SharedDiskRounds = 4;

    /// <summary>How many rounds an eviction waits for pods that have not been measured yet. A pod that stays unmeasured for this many
    /// rounds is assumed to have filled the disk.</summary>
    private const int MeasuringRounds = 30;

    /// <summary>How long a soft eviction may take beyond the pod's grace period before the next one begins.</summary>
    private const int CleanUpSeconds = 30;

    private int _fullDiskRounds;
    private bool _hadPressure;

    /// <summary>The last soft eviction, and when it began.</summary>
    private (Pod Pod, PodFailure Failure, long Began)? _soft;

    /// <summary>The rounds since the disk became full that have tried to measure all pods.</summary>
    private int _measuringRounds;

    /// <summary>By pod UID, how many of those rounds had no result for the pod.</summary>
    private Dictionary<string, int> _unmeasuredRounds = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await WaitForRoundAsync(cancellationToken);
                await RunOnceAsync(cancellationToken);
            }
            catch (Exception e) when (e is RuntimeException or IOException or UnauthorizedAccessException)
            {
                log.EvictionFailed(e.Message);
            }
        }
    }

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var pressure = pressures();
        _hadPressure = pressure.IsAny;
        _fullDiskRounds = pressure.HasFullDisk ? _fullDiskRounds + 1 : 0;
        if (_fullDiskRounds == 1)
        {
            log.DiskFull();
            usages.Reset();
            (_measuringRounds, _unmeasuredRounds) = (0, []);
        }
        pods.SetDiskFull(pressure.HasFullDisk);
        // What is in a volume remains when its pods have been ended, so this comes before the node lacks disk space.
        if (volumes is not null) await volumes.EvictAsync(pressure.IsDiskScarce, cancellationToken);

        // The runtime needs a moment to free the space of what was removed.
        if (_fullDiskRounds == 1 || (pressure.HasFullDisk && await TryFreeDiskAsync(cancellationToken))) pressure = pressure.WithoutDisk();
        if (WaitsForSoftEviction(pressure)) pressure = new NodePressures(Memory: false, Disk: false, Pids: false);
        var active = pods.List().Where(p => EvictionPlan.MayRun(p) && !EvictionPlan.IsCritical(p)).ToArray();
        usages.KeepOnly(active);
        var candidates = pressure.IsAny ? active : [.. active.Where(EvictionPlan.LimitsDisk)];
        if (candidates.Length == 0) return;
        // To measure disks takes long, and a lack of memory or process ids cannot wait.
        var hasDisks = !pressure.IsAny || (pressure.HasFullDisk && !pressure.Memory);
        var found = await usages.ReadAsync(candidates, hasDisks, cancellationToken);
        if (hasDisks && pressure.HasFullDisk) found = CountUnmeasured(found);
        var evicted = false;
        foreach (var usage in found)
        {
            if (usage.IsUnmeasured || EvictionPlan.OverLimit(usage) is not { } failure) continue;
            pods.Evict(usage.Pod, failure);
            evicted = true;
        }
        if (evicted || Choose(found, pressure) is not var (pod, reason)) return;
        pods.Evict(pod, reason);
        if (reason.IsSoft) _soft = (pod, reason, time.GetTimestamp());
    }

    /// <summary>A new pressure ends the wait. One that lasts does not, because the last eviction needs time to have its effect.</summary>
    private async Task WaitForRoundAsync(CancellationToken cancellationToken)
    {
        if (_hadPressure)
        {
            await Task.Delay(_fullDiskRounds == 1 ? ReclaimTime : Period, time, cancellationToken);
            return;
        }
        for (var left = Period; left > TimeSpan.Zero; left -= WatchPeriod)
        {
            await Task.Delay(WatchPeriod, time, cancellationToken);
            if (pressures().IsAny) return;
        }
    }

    /// <summary>A pod frees nothing during its grace period, so no other pod is evicted meanwhile. Unlike in Kubernetes, a hard
    /// threshold ends that grace period.</summary>
    private bool WaitsForSoftEviction(NodePressures pressure)
    {
        if (_soft is not var (pod, failure, began)) return false;
        var seconds = time.GetElapsedTime(began).TotalSeconds - CleanUpSeconds;
        var isEnding = seconds < Math.Min(pod.GracePeriodSeconds, failure.MaxGraceSeconds) && pods.List().Any(p => p.Uid == pod.Uid
            && (p.Status?.ContainerStatuses ?? []).Concat(p.Status?.InitContainerStatuses ?? []).Any(c => c.State?.Running is not null));
        var isUrgent = pressure is { IsAny: true, MaxGraceSeconds: null };
        if (isEnding && isUrgent) pods.Evict(pod, failure with { IsSoft = false });
        if (!isEnding || isUrgent) _soft = null;
        return isEnding;
    }

    /// <returns>The usages, in which pods that have been unmeasured for too long count as the largest.</returns>
    private PodUsage[] CountUnmeasured(IReadOnlyList<PodUsage> found)
    {
        _measuringRounds++;
        _unmeasuredRounds = found.Where(u => u.IsUnmeasured)
            .ToDictionary(u => u.Pod.Uid, u => _unmeasuredRounds.GetValueOrDefault(u.Pod.Uid) + 1, StringComparer.Ordinal);
        var (bytes, files) = DiskUsage.Immeasurable;
        return [.. found.Select(
            u => _unmeasuredRounds.GetValueOrDefault(u.Pod.Uid) < MeasuringRounds ? u : u with { OtherFiles = bytes, Files = files })];
    }

    private (Pod Pod, PodFailure Failure)? Choose(IReadOnlyList<PodUsage> found, NodePressures pressure)
    {
        // New pods do not extend the wait, or a namespace could prevent evictions by starting one after another.
        var waits = (found.Any(u => u.IsUnmeasured) ? _measuringRounds < MeasuringRounds : _fullDiskRounds <= SharedDiskRounds)
            && !found.Any(u => EvictionPlan.FillsDisk(u, pressure));
        return EvictionPlan.First(found, waits ? pressure.WithoutDisk() : pressure);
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
