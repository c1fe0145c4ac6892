using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The OOM score adjustment of a container, by which the kernel chooses what to kill when memory runs out.</summary>
public static class OomScore
{
    private const string NodeCritical = "system-node-critical";

    /// <summary>-997 for guaranteed pods and those that the node cannot do without, 1000 for best-effort pods, and in between the lower the
    /// more memory a container requests.</summary>
    public static long Of(Pod pod, Container container, long nodeMemoryBytes)
    {
        if (pod.Spec?.PriorityClassName == NodeCritical) return -997;
        switch (QosClass.Of(pod))
        {
            case QosClass.Guaranteed: return -997;
            case QosClass.BestEffort: return 1000;
            default:
                var request = Amount.Units(PodResources.RequestsOf(container), "memory") ?? 0;
                var score = 1000 - decimal.Truncate(1000 * (decimal)request / Math.Max(nodeMemoryBytes, 1));
                return (long)Math.Clamp(score, 3m, 999m);
        }
    }
}
