using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>What was seen of one fault.</summary>
/// <param name="During">At rest, with the nodes lost or drained.</param>
/// <param name="After">At rest after the drained nodes are back or replaced. After a loss, it is <paramref name="During"/>.</param>
internal sealed record FaultRun(RehearsalFault Fault, CopySnapshot Before, CopySnapshot During, CopySnapshot After)
{
    /// <summary>By the UID of each pod on a lost node, when it would have been evicted, counted from the loss.</summary>
    public Dictionary<string, TimeSpan> Evictions { get; init; } = [];

    /// <summary>At rest before a blocked drain was forced.</summary>
    public CopySnapshot Held { get => field ?? During; init; }

    /// <summary>By the UID of each pod that a drain cannot evict, the API server's reason. It is null if Karpenter would not ask.</summary>
    public Dictionary<string, string?> Blocked { get; init; } = [];

    /// <summary>The UIDs of the pods from earlier drains that could still be starting when this drain begins.</summary>
    public IReadOnlySet<string> Starting { get; init; } = new HashSet<string>();

    /// <summary>The UIDs of starting pods that were removed from other nodes, because the next drains could evict them.</summary>
    public IReadOnlySet<string> EvictedEarly { get; init; } = new HashSet<string>();

    /// <summary>The pods that controllers have made because of the fault.</summary>
    public List<Pod> NewPods =>
        field ??= During.Pods.FindAll(pod => !Before.PodsByUid.ContainsKey(pod.Uid) && !CopySnapshot.IsPerNode(pod));

    /// <summary>The UIDs of what a component of the copy should have acted on, and never has.</summary>
    private HashSet<string> Neglected => field ??= [.. new[] { Held, During, After }.Distinct().SelectMany(s => new PendingWork(s).Uids())];

    private HashSet<string> FailedNodes => field ??= new(Fault.Nodes, StringComparer.Ordinal);

    /// <summary>Whether the copy has failed to make or to start a pod of the workload, although nothing stands in the way.</summary>
    public bool HasNeglected(string workload) =>
        Before.Workloads[workload].Select(pod => pod.ControllerRef?.Uid).OfType<string>()
            .Concat(NewPods.Where(pod => During.WorkloadOf(pod) == workload).Select(pod => pod.Uid))
            .Any(Neglected.Contains);

    /// <summary>Whether the pod is on a node that is lost or drained.</summary>
    public bool IsOnFailedNode(Pod pod) => FailedNodes.Contains(CopySnapshot.NodeOf(pod));

    /// <summary>Whether a pod of <see cref="Before"/> is still there, on a node that lives.</summary>
    public bool Survives(Pod pod) => During.PodsByUid.GetValueOrDefault(pod.Uid) is { IsActive: true } same && !During.IsOnDeadNode(same);

    /// <summary>Whether the scheduler has removed a pod of <see cref="Before"/> from a node that the fault has spared.</summary>
    public bool IsPreempted(Pod pod)
    {
        if (IsOnFailedNode(pod) || Survives(pod)) return false;
        return Before.Serves(pod) && !EvictedEarly.Contains(pod.Uid);
    }

    /// <summary>Whether the fault has hit a pod of <see cref="Before"/>. A drain leaves the pods that belong to its node.</summary>
    public bool Hits(Pod pod)
    {
        if (!IsOnFailedNode(pod)) return IsPreempted(pod);
        return !Fault.IsDrain || !CopySnapshot.IsPerNode(pod);
    }
}
