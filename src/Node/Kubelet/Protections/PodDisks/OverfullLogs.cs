using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;

namespace MiniKube.Node.Kubelet.Protections.PodDisks;

/// <summary>Evicts pods whose logs alone exceed their limits. Logs are not on <see cref="PodDiskGuard"/>, because they outlive them and log
/// collectors would not see the mounts. They can grow by gigabytes between two rounds of the <see cref="EvictionLoop"/>.</summary>
public sealed class OverfullLogs(PodManager pods, KubeletPaths paths, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <returns>The pod's usage with nothing but its logs. Null if some container has no limit, or if the pod is critical.</returns>
    public static PodUsage? Measure(Pod pod, KubeletPaths paths)
    {
        if (PodDiskGuard.LimitOf(pod) is null) return null;
        try
        {
            return new PodUsage(pod, Memory: 0, PodUsageReader.Bytes(PodUsageReader.Logs(pod, paths)), new Dictionary<string, long>());
        }
        catch (IOException)
        {
            return null; // they have just been removed
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Period, time, cancellationToken);
            foreach (var pod in pods.List().Where(EvictionPlan.MayRun))
            {
                if (Measure(pod, paths) is { } logs && EvictionPlan.OverLimit(logs) is { } failure) pods.Evict(pod, failure);
            }
        }
    }
}
