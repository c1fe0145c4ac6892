using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Finds where the scheduler could have chosen in another way, with another result. It only looks at requests, selectors and
/// taints, so it is an estimate, and never decides that a workload is harmed. Pure.</summary>
internal sealed class Competition(Trial trial)
{
    private readonly List<Pod> _victims = trial.Before.Pods.FindAll(trial.IsPreempted);

    /// <summary>Whether another order of the new pods could end differently.</summary>
    public bool Exists =>
        _victims.Count > 0 || (trial.NewPods.Count > 1 && trial.NewPods.Exists(pod => Moment.IsUnplaced(pod) || HasLastRoom(pod)));

    /// <summary>The workloads of which a pod has been preempted, or could have been.</summary>
    public HashSet<string> Threatened => field ??= [.. _victims.Concat(OtherVictims()).Select(trial.Before.WorkloadOf)];

    /// <summary>Whether a new pod competes with others, and no other node has room for it now.</summary>
    public bool HasLastRoom(Pod pod) => trial.NewPods.Count > 1 && !Moment.IsUnplaced(pod) && PodResources.Requests(pod).Count > 0
        && !trial.During.Nodes.Values.Any(node => node.Name != Moment.NodeOf(pod) && Fits(pod, node, trial.During, []));

    private static int PriorityOf(Pod pod) => pod.Spec?.Priority ?? 0;

    /// <summary>Among victims of one priority, the scheduler decides by the seconds of their starts, and by chance. If nothing was
    /// preempted, a pod that needed the last room could have preempted one of the lowest priority.</summary>
    private IEnumerable<Pod> OtherVictims()
    {
        var nodes = _victims.Select(Moment.NodeOf).ToHashSet(StringComparer.Ordinal);
        var pressed = trial.NewPods.Where(pod => nodes.Contains(Moment.NodeOf(pod)) || HasLastRoom(pod))
            .DistinctBy(trial.During.WorkloadOf);
        var others = trial.Before.Pods.FindAll(pod => trial.Before.Serves(pod) && !trial.IsStruck(pod));
        var highest = _victims.Max(pod => (int?)PriorityOf(pod)) ?? others.Min(pod => (int?)PriorityOf(pod));
        return pressed.SelectMany(pod => others.Where(other => PriorityOf(other) <= highest && PriorityOf(other) < PriorityOf(pod))
            .GroupBy(Moment.NodeOf, StringComparer.Ordinal).SelectMany(lower => Needed(pod, trial.Before.Nodes[lower.Key], [.. lower])));
    }

    /// <summary>A pod that is too small to make room by itself is only a victim if all such pods together make room.</summary>
    private IEnumerable<Pod> Needed(Pod pod, KubeNode node, List<Pod> lower)
    {
        var isEnough = lower.Where(other => PodResources.Requests(other).Count > 0)
            .ToLookup(other => Fits(pod, node, trial.Before, [other]));
        return isEnough[true].Concat(Fits(pod, node, trial.Before, isEnough[false]) ? isEnough[false] : []);
    }

    private bool Fits(Pod pod, KubeNode node, Moment moment, IEnumerable<Pod> leaving) =>
        !trial.Fault.Nodes.Contains(node.Name) && node.IsReady && pod.Spec!.Selects(node)
        && pod.Spec!.Tolerations.FirstUntolerated(node.Spec?.Taints, Taints.NoSchedule, Taints.NoExecute) is null
        && PodResources.Requests(pod).All(request => moment.Requested(node.Name, request.Key) + request.Value <= leaving.Aggregate(
            node.Status?.Allocatable?.GetValueOrDefault(request.Key, Quantity.Zero) ?? Quantity.Zero,
            (room, other) => room + PodResources.Requests(other).GetValueOrDefault(request.Key, Quantity.Zero)));
}
