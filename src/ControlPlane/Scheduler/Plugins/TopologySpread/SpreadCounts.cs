using System.Collections.Concurrent;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;

/// <summary>Counts the pods in each topology domain for each constraint, on the nodes that the pod could use.</summary>
internal sealed class SpreadCounts
{
    private readonly PodInfo _pod;
    private readonly ClusterSnapshot _snapshot;
    private readonly Dictionary<string, int>[] _domains;
    private readonly KeyValuePair<string, int>[][] _emptiest;
    private readonly ConcurrentDictionary<(PodSet Pods, int Constraint), int> _onNodes = [];

    public SpreadCounts(PodInfo pod, IReadOnlyList<SpreadConstraint> constraints, ClusterSnapshot snapshot)
    {
        (_pod, Constraints, _snapshot) = (pod, constraints, snapshot);
        _domains = [.. constraints.Select(Count)];
        _emptiest = [.. _domains.Select(domains => domains.OrderBy(d => d.Value).Take(2).ToArray())];
    }

    public IReadOnlyList<SpreadConstraint> Constraints { get; }

    /// <summary>In Kubernetes, an empty selector matches the pod itself but counts none of the scheduled pods.</summary>
    public static bool CountsNothing(SpreadConstraint constraint) =>
        constraint.Selector is not ({ MatchLabels.Count: > 0 } or { MatchExpressions.Count: > 0 });

    /// <summary>Whether the policies of the constraint let the node's pods count.</summary>
    public static bool IsEligible(SpreadConstraint constraint, PodInfo pod, NodeInfo node)
    {
        if (constraint.HonorAffinity && !pod.Spec.Selects(node.Node!)) return false;
        return !constraint.HonorTaints || pod.Spec.Tolerations.FirstUntolerated(node.Taints, Taints.NoSchedule, Taints.NoExecute) is null;
    }

    /// <summary>Whether the constraint still holds with one more pod in the node's domain.</summary>
    public bool Keeps(NodeInfo node, int index)
    {
        var constraint = Constraints[index];
        var domain = node.Labels[constraint.Key];
        var self = constraint.Counts(_pod, _pod.Namespace) ? 1 : 0;
        var here = _domains[index].GetValueOrDefault(domain) + Delta(node, index);
        return here + self - Least(index, domain, here) <= constraint.MaxSkew;
    }

    private int Least(int index, string own, int here)
    {
        if (_domains[index].Count < Math.Max(1, Constraints[index].MinDomains)) return 0;
        var least = _domains[index].ContainsKey(own) ? here : int.MaxValue;
        foreach (var (domain, count) in _emptiest[index])
        {
            if (domain != own) least = Math.Min(least, count);
        }

        return least;
    }

    private Dictionary<string, int> Count(SpreadConstraint constraint)
    {
        var domains = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var node in _snapshot.Nodes.Where(node => Counts(node, constraint)))
        {
            var value = node.Labels[constraint.Key];
            domains[value] = domains.GetValueOrDefault(value) + (CountsNothing(constraint) ? 0 : Matching(node, constraint));
        }

        return domains;
    }

    private bool Counts(NodeInfo node, SpreadConstraint constraint) =>
        Constraints.All(c => node.Labels.ContainsKey(c.Key)) && IsEligible(constraint, _pod, node);

    /// <summary>The change from nominated pods, and from the victims that preemption tries. Unlike Kubernetes, a victim that is already
    /// being deleted is not subtracted, because it was never counted.</summary>
    private int Delta(NodeInfo node, int index)
    {
        var constraint = Constraints[index];
        if (_snapshot.Get(node.Name) is not { } known || ReferenceEquals(known.Pods, node.Pods)) return 0;
        if (!Counts(node, constraint)) return 0;
        return Matching(node, constraint) - _onNodes.GetOrAdd((known.Pods, index), _ => Matching(known, constraint));
    }

    private int Matching(NodeInfo node, SpreadConstraint constraint) => node.Pods.Count(p => constraint.Counts(p, _pod.Namespace));
}
