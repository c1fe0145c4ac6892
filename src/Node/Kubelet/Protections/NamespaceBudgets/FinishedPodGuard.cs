using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.PodDisks;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Moves a pod that has terminated from the <see cref="ConfigBudget"/> to the <see cref="FinishedPods"/>, and counts its logs.
/// </summary>
public sealed class FinishedPodGuard(FinishedPods finished, ConfigBudget configs, KubeletPaths paths) : IPodGuard
{
    void IPodGuard.PostTerminate(Pod pod, PodRuntimeState state, Action<string> discard) =>
        finished.Add(pod, configs.Release(pod, state), discard);

    /// <summary>A pod can finish before it is evicted, and then no quota counts its logs.</summary>
    string? IPodGuard.CheckKeptLogs(Pod pod)
    {
        var logs = OverfullLogs.Measure(pod, paths);
        if (logs is not null && EvictionPlan.OverLimit(logs) is { } excess) return excess.Message.TrimEnd();
        finished.SetLogs(pod, logs?.Disk ?? 0);
        return null;
    }

    void IPodGuard.PreRemoveLogs(Pod pod) => finished.SetLogs(pod, 0);

    void IPodGuard.ForgetPod(string podUid) => finished.ForgetPod(podUid);
}
