using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;

/// <summary>Counts the matching pods in the domains of the nodes that are compared. Only nodes that have such pods are visited.</summary>
internal sealed class SpreadScores
{
    private readonly Domains[] _constraints;
    private readonly bool _requiresAllLabels;

    /// <param name="requiresAllLabels">Whether nodes that lack the label of any constraint are ignored.</param>
    public SpreadScores(PodInfo pod, IReadOnlyList<SpreadConstraint> constraints, bool requiresAllLabels, IReadOnlyList<NodeInfo> nodes,
        ClusterSnapshot snapshot)
    {
        (_constraints, _requiresAllLabels) = ([.. constraints.Select(c => new Domains(c))], requiresAllLabels);
        var compared = requiresAllLabels ? [.. nodes.Where(HasAllLabels)] : nodes;
        Dictionary<string, int> pods = [];
        LabelSelector? counted = null;
        foreach (var domains in _constraints)
        {
            domains.Start(compared);
            if (SpreadCounts.CountsNothing(domains.Constraint)) continue;

            // Default constraints share their selector.
            if (!ReferenceEquals(counted, domains.Constraint.Selector))
            {
                counted = domains.Constraint.Selector!;
                pods = snapshot.Labels.CountByNode(pod.Namespace, counted);
            }

            foreach (var (name, count) in pods)
            {
                if (snapshot.Get(name) is { } node && !IsIgnored(node)) domains.Add(pod, node, count);
            }
        }
    }

    /// <summary>Negative for a node that is ignored.</summary>
    public long Of(NodeInfo node)
    {
        if (IsIgnored(node)) return -1;
        double score = 0;
        foreach (var domains in _constraints) score += domains.Score(node);
        return (long)Math.Round(score, MidpointRounding.AwayFromZero);
    }

    private bool IsIgnored(NodeInfo node) => _requiresAllLabels && !HasAllLabels(node);

    private bool HasAllLabels(NodeInfo node)
    {
        foreach (var domains in _constraints)
        {
            if (!domains.Includes(node)) return false;
        }

        return true;
    }

    /// <summary>For the hostname label, each node is a domain of its own, whatever the value.</summary>
    private sealed class Domains(SpreadConstraint constraint)
    {
        private readonly bool _isHostname = constraint.Key == WellKnownLabels.Hostname;
        private readonly bool _isZone = constraint.Key == WellKnownLabels.Zone;
        private readonly Dictionary<NodeInfo, int> _byNode = new(ReferenceEqualityComparer.Instance);
        private readonly Dictionary<string, int> _byValue = [];
        private double _weight;

        public SpreadConstraint Constraint => constraint;

        public bool Includes(NodeInfo node) => _isHostname ? node.HasHostname : ValueOf(node) is not null;

        public void Start(IReadOnlyList<NodeInfo> compared)
        {
            for (var i = 0; !_isHostname && i < compared.Count; i++) _byValue.TryAdd(ValueOf(compared[i]) ?? "", 0);
            _weight = Math.Log((_isHostname ? compared.Count : _byValue.Count) + 2);
        }

        public void Add(PodInfo pod, NodeInfo node, int count)
        {
            var value = _isHostname ? "" : ValueOf(node) ?? "";
            if (_isHostname) _byNode[node] = count;
            else if (_byValue.ContainsKey(value) && SpreadCounts.IsEligible(constraint, pod, node)) _byValue[value] += count;
        }

        public double Score(NodeInfo node)
        {
            if (!Includes(node)) return 0;
            var count = _isHostname ? _byNode.GetValueOrDefault(node) : _byValue.GetValueOrDefault(ValueOf(node)!);
            return (count * _weight) + (constraint.MaxSkew - 1);
        }

        private string? ValueOf(NodeInfo node) => _isZone ? node.Zone : node.Labels.GetValueOrDefault(constraint.Key);
    }
}
