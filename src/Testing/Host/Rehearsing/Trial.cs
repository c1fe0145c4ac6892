using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Journal;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>What was seen of one fault.</summary>
/// <param name="During">At rest, with the nodes lost or the node drained.</param>
/// <param name="After">At rest after the drained node is back. Lost nodes stay lost, so for them it is <paramref name="During"/>.</param>
internal sealed record Trial(RehearsalFault Fault, Moment Before, Moment During, Moment After)
{
    /// <summary>By the UID of each pod on a lost node, when it would have been evicted, counted from the loss.</summary>
    public Dictionary<string, TimeSpan> Evictions { get; init; } = [];

    /// <summary>By UID, why the API server has refused to evict a pod.</summary>
    public Dictionary<string, string> Blocked { get; init; } = [];

    /// <summary>The creations of pods that the API server has refused.</summary>
    public List<JournalEntry> Refusals { get; init; } = [];

    public bool LosesControlPlane { get; init; }

    /// <summary>The pods that controllers have made because of the fault.</summary>
    public List<Pod> NewPods => field ??= During.Pods.FindAll(pod => !Before.PodsByUid.ContainsKey(pod.Uid) && !Moment.IsPerNode(pod));

    /// <summary>Whether another order of the new pods could end differently.</summary>
    public bool HasCompetition => Before.Pods.Exists(IsPreempted)
        || (NewPods.Count > 1 && NewPods.Exists(pod => Moment.IsUnplaced(pod) || HasLastRoom(pod)));

    private HashSet<string> Struck => field ??= new(Fault.Nodes, StringComparer.Ordinal);

    private Dictionary<(string Node, string Resource), Quantity> Requested => field ??= During.Pods.Where(pod => !pod.IsTerminal)
        .SelectMany(pod => PodResources.Requests(pod).Select(request => (Key: (Moment.NodeOf(pod), request.Key), request.Value)))
        .AggregateBy(request => request.Key, Quantity.Zero, (sum, request) => sum + request.Value).ToDictionary();

    /// <summary>The highest priority of a pod that could be preempted. That is the highest of a victim. Without a victim it is the lowest
    /// of all, if a more important pod has needed the last room.</summary>
    private Lazy<int?> Threatened => field ??= new(() => Before.Pods.Where(IsPreempted).Max(pod => (int?)PriorityOf(pod))
        ?? (Before.Pods.Where(HoldsRoom).Min(pod => (int?)PriorityOf(pod)) is { } lowest
            && NewPods.Exists(pod => PriorityOf(pod) > lowest && HasLastRoom(pod)) ? lowest : null));

    public bool IsStruck(Pod pod) => Struck.Contains(Moment.NodeOf(pod));

    /// <summary>Whether a pod of <see cref="Before"/> is still there, on a node that lives.</summary>
    public bool Survives(Pod pod) => During.PodsByUid.GetValueOrDefault(pod.Uid) is { IsActive: true } same && !During.IsOnDeadNode(same);

    /// <summary>Whether a pod of <see cref="Before"/> has been removed from a node that the fault has spared.</summary>
    public bool IsPreempted(Pod pod) => !IsStruck(pod) && Before.Serves(pod) && !Survives(pod);

    /// <summary>Among victims of one priority, the scheduler decides by the seconds of their starts, and by chance.</summary>
    public bool CouldBePreempted(Pod pod) => PriorityOf(pod) <= Threatened.Value && HoldsRoom(pod);

    /// <summary>Whether a new pod competes with others, and no other node has room for it now.</summary>
    public bool HasLastRoom(Pod pod)
    {
        var requests = PodResources.Requests(pod);
        return NewPods.Count > 1 && !Moment.IsUnplaced(pod) && requests.Count > 0 && !During.Nodes.Values.Any(node =>
            node.Name != Moment.NodeOf(pod) && !Struck.Contains(node.Name) && node.IsReady && pod.Spec!.Selects(node)
            && pod.Spec!.Tolerations.FirstUntolerated(node.Spec?.Taints, Taints.NoSchedule, Taints.NoExecute) is null
            && requests.All(request => Requested.GetValueOrDefault((node.Name, request.Key), Quantity.Zero) + request.Value
                <= (node.Status?.Allocatable?.GetValueOrDefault(request.Key, Quantity.Zero) ?? Quantity.Zero)));
    }

    private static int PriorityOf(Pod pod) => pod.Spec?.Priority ?? 0;

    private bool HoldsRoom(Pod pod) => !IsStruck(pod) && Before.Serves(pod) && PodResources.Requests(pod).Count > 0;
}
