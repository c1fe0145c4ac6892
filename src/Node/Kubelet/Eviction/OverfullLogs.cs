using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Status;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Evicts pods whose logs alone exceed their limits. Logs are not on <see cref="PodDisks"/>, because they outlive them and log
/// collectors would not see the mounts. They can grow by gigabytes between two rounds of the <see cref="EvictionLoop"/>.</summary>
public sealed class OverfullLogs(PodManager pods, KubeletPaths paths, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <returns>Null if the logs are within the limits, if some container has no limit, or if the pod is critical.</returns>
    public static PodFailure? Check(Pod pod, KubeletPaths paths)
    {
        if (PodDisks.LimitOf(pod) is null) return null;
        try
        {
            var folder = SandboxConfig.LogDirectory(paths.Logs, pod);
            var logs = pod.Spec.AllContainers()
                .ToDictionary(c => c.Name, c => DiskUsage.Of(Path.Combine(folder, c.Name)).Bytes, StringComparer.Ordinal);
            return EvictionPlan.OverLimit(new PodUsage(pod, Memory: 0, logs, new Dictionary<string, long>()));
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
                if (Check(pod, paths) is { } failure) pods.Evict(pod, failure);
            }
        }
    }
}
