using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Finds where the scheduler could have chosen in another way, with another result. It only looks at requests, selectors and
/// taints, so it is an estimate, and never decides that a workload is harmed. Pure.</summary>
internal sealed class Competition(FaultRun run)
{
    private readonly List<Pod> _victims = run.Before.Pods.FindAll(run.IsPreempted);

    /// <summary>Whether another order of the new pods could end differently.</summary>
    public bool Exists
    {
        get
        {
            if (_victims.Count > 0) return true;
            return run.NewPods.Count > 1 && run.NewPods.Exists(pod => MayHaveLostItsPlace(pod) || HasLastRoom(pod));
        }
    }

    /// <summary>The workloads of which a pod has been preempted, or could have been.</summary>
    public HashSet<string> Threatened => field ??= [.. _victims.Concat(OtherVictims()).Select(run.Before.WorkloadOf)];

    /// <summary>Whether only its node has room for a new pod, and the other new pods could have taken that room.</summary>
    public bool HasLastRoom(Pod pod)
    {
        if (!run.During.Nodes.TryGetValue(CopySnapshot.NodeOf(pod), out var node)) return false;
        var rivals = run.NewPods.FindAll(other => CopySnapshot.NodeOf(other) != node.Name);
        if (!PodResources.Requests(pod).Keys.Any(resource => IsContested(resource, node, rivals))) return false;
        return !run.During.Nodes.Values.Any(other => other.Name != node.Name && Fits(pod, other, run.During, []));
    }

    private static int PriorityOf(Pod pod) => pod.Spec?.Priority ?? 0;

    /// <summary>No order of the new pods changes a taint, a selector, or the rules among the pods of one workload.</summary>
    private bool MayHaveLostItsPlace(Pod pod)
    {
        if (!CopySnapshot.IsUnplaced(pod)) return false;
        if (run.During.Rejections.GetValueOrDefault(pod.Uid) is not { } rejection) return true;
        var plugins = rejection.Causes.Select(cause => cause.Plugin).Except(["TaintToleration", "NodeAffinity", "NodeUnschedulable"]);

        var workload = run.During.WorkloadOf(pod);
        var hasNeighbors = run.NewPods.Exists(other => other.Namespace == pod.Namespace && run.During.WorkloadOf(other) != workload);
        return hasNeighbors ? plugins.Any() : plugins.Except(["InterPodAffinity", "PodTopologySpread"]).Any();
    }

    private bool IsContested(string resource, KubeNode node, List<Pod> rivals)
    {
        var wanted = rivals.Aggregate(run.During.Requested(node.Name, resource),
            (sum, rival) => sum + PodResources.Requests(rival).GetValueOrDefault(resource, Quantity.Zero));
        return wanted > (node.Status?.Allocatable?.GetValueOrDefault(resource, Quantity.Zero) ?? Quantity.Zero);
    }

    /// <summary>Among victims of one priority, the scheduler decides by the seconds of their starts, and by chance. If nothing was
    /// preempted, a pod that needed the last room could have preempted one of the lowest priority.</summary>
    private IEnumerable<Pod> OtherVictims()
    {
        var nodes = _victims.Select(CopySnapshot.NodeOf).ToHashSet(StringComparer.Ordinal);
        var pressed = run.NewPods.Where(pod => nodes.Contains(CopySnapshot.NodeOf(pod)) || HasLastRoom(pod))
            .DistinctBy(run.During.WorkloadOf);
        var others = run.Before.Pods.FindAll(pod => run.Before.Serves(pod) && !run.IsOnFailedNode(pod));
        var highest = _victims.Max(pod => (int?)PriorityOf(pod)) ?? others.Min(pod => (int?)PriorityOf(pod));
        return pressed.SelectMany(pod => others.Where(other => PriorityOf(other) <= highest && PriorityOf(other) < PriorityOf(pod))
            .GroupBy(CopySnapshot.NodeOf, StringComparer.Ordinal)
            .SelectMany(lower => Needed(pod, run.Before.Nodes[lower.Key], [.. lower])));
    }

    /// <summary>A pod that is too small to make room by itself is only a victim if all such pods together make room.</summary>
    private IEnumerable<Pod> Needed(Pod pod, KubeNode node, List<Pod> lower)
    {
        var isEnough = lower.Where(other => PodResources.Requests(other).Count > 0)
            .ToLookup(other => Fits(pod, node, run.Before, [other]));
        return isEnough[true].Concat(Fits(pod, node, run.Before, isEnough[false]) ? isEnough[false] : []);
    }

    private bool Fits(Pod pod, KubeNode node, CopySnapshot snapshot, IEnumerable<Pod> leaving) =>
        !run.Fault.Nodes.Contains(node.Name) && node.IsReady && pod.Spec!.Selects(node)
        && pod.Spec!.Tolerations.FirstUntolerated(node.Spec?.Taints, Taints.NoSchedule, Taints.NoExecute) is null
        && PodResources.Requests(pod).All(request => snapshot.Requested(node.Name, request.Key) + request.Value <= leaving.Aggregate(
            node.Status?.Allocatable?.GetValueOrDefault(request.Key, Quantity.Zero) ?? Quantity.Zero,
            (room, other) => room + PodResources.Requests(other).GetValueOrDefault(request.Key, Quantity.Zero)));
}
