using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Holds back the new pods of a namespace whose ended pods have left memory behind. It could otherwise exceed its quota without
/// bound. The new pod's own limit counts, so that it can replace one that has left data on a volume in memory.</summary>
public sealed class LeftoverMemory(IPodCgroups cgroups, string cgroupRoot) : IPodGuard
{
    public static readonly Limit Memory = new("namespace-memory", 32 << 20, "bytes")
    {
        IsForTenants = true,
        Amount = "the memory limits of the namespace's pods, including the new one, plus 32 MiB",
        Rule = "The memory of a namespace on a node, including shared memory and tmpfs files that ended pods have left behind (with "
            + "cgroup v2, also pipes), if all its pods have a limit. Above it, new pods wait. Running pods can still grow, so a "
            + "namespace can reach twice its quota, or more by resizing pods. Under memory pressure, what was left behind counts for "
            + "each pod of the namespace.",
        InKubernetes = "Memory that outlives its pod is not counted.",
    };

    void IPodGuard.PreCreateFirstSandbox(Pod pod)
    {
        if (EvictionPlan.IsCritical(pod) || CgroupLimits.ForPod(pod).MemoryBytes is not { } limit) return;
        if (cgroups.MeasureNamespace(CgroupPath.ForNamespace(cgroupRoot, pod.Namespace)).OverLimits > limit)
            throw new RuntimeException("ResourceExhausted", Memory.Refuse(
                "the namespace exceeds the memory limits of its pods on this node, "
                + "because ended pods have left shared memory or files on a tmpfs"));
    }
}
