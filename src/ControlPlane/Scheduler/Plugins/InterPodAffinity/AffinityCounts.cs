using System.Collections.Concurrent;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Plugins.InterPodAffinity;

/// <summary>
/// Counts by topology how many scheduled pods match the required terms of the pod, and how many have anti-affinity terms that match it.
/// </summary>
internal sealed class AffinityCounts
{
    private readonly PodInfo _pod;
    private readonly NamespaceLabels _labelsOf;
    private readonly ClusterSnapshot _snapshot;
    private readonly Dictionary<(string Key, string Value), int> _wanted = [];
    private readonly Dictionary<(string Key, string Value), int> _avoided = [];
    private readonly Dictionary<(string Key, string Value), int> _forbidden = [];
    private readonly ConcurrentDictionary<(PodSet Pods, object What), int> _onNodes = [];

    public AffinityCounts(PodInfo pod, ClusterSnapshot snapshot, NamespaceLabels labelsOf)
    {
        (_pod, _snapshot, _labelsOf) = (pod, snapshot, labelsOf);
        Terms = AffinityTerm.Required(pod, pod.Spec);
        AntiTerms = AffinityTerm.RequiredAnti(pod, pod.Spec);
        foreach (var node in snapshot.NodesWithAffinity)
        {
            foreach (var other in node.PodsWithAffinity) Add(_forbidden, node, Forbids(other));
        }

        if (Terms.Count == 0 && AntiTerms.Count == 0) return;
        foreach (var node in snapshot.Nodes) Count(node);
    }

    public IReadOnlyList<AffinityTerm> Terms { get; }

    public IReadOnlyList<AffinityTerm> AntiTerms { get; }

    public bool IsIdle => Terms.Count == 0 && AntiTerms.Count == 0 && _forbidden.Count == 0;

    /// <summary>
    /// Whether the node's topology has a matching pod for each term. The first pod of a group that has affinity to itself fits everywhere.
    /// </summary>
    public bool HasWanted(NodeInfo node)
    {
        if (Terms.Count == 0) return true;
        if (!Terms.All(t => node.Labels.ContainsKey(t.TopologyKey))) return false;
        if (Terms.All(t => At(_wanted, node, t.TopologyKey) + Delta(node, _wanted, p => MeetsAll(p) ? 1 : 0) > 0)) return true;
        return _wanted.Count == 0 && Terms.All(t => t.Matches(_pod, _labelsOf));
    }

    public bool HasAvoided(NodeInfo node) =>
        AntiTerms.Any(t => At(_avoided, node, t.TopologyKey) + Delta(node, t, p => t.Matches(p, _labelsOf) ? 1 : 0) > 0);

    public bool IsForbidden(NodeInfo node)
    {
        foreach (var (key, value) in node.Labels)
        {
            if (!_forbidden.TryGetValue((key, value), out var count)) continue;
            if (count + Delta(node, key, p => Forbids(p).Count(t => t.TopologyKey == key)) > 0) return true;
        }

        return node.PodsWithAffinity.Count > 0 && IsForbiddenByNominated(node);
    }

    // Nominated pods are not in the snapshot, so their topology keys may not have been counted.
    private bool IsForbiddenByNominated(NodeInfo node) =>
        _snapshot.Get(node.Name) is { } known && !ReferenceEquals(known.PodsWithAffinity, node.PodsWithAffinity)
        && node.PodsWithAffinity.Any(p => p.NodeName is null && Forbids(p).Any(t => node.Labels.ContainsKey(t.TopologyKey)));

    private static int At(Dictionary<(string Key, string Value), int> counts, NodeInfo node, string key) =>
        node.Labels.TryGetValue(key, out var value) ? counts.GetValueOrDefault((key, value)) : 0;

    private void Count(NodeInfo node)
    {
        foreach (var pod in node.Pods)
        {
            if (Terms.Count > 0 && MeetsAll(pod)) Add(_wanted, node, Terms);
            Add(_avoided, node, AntiTerms.Where(t => t.Matches(pod, _labelsOf)));
        }
    }

    // Preemption tries nodes with other pods than the snapshot has. The difference counts in the node's own topology. A node can be tried
    // many times.
    private int Delta(NodeInfo node, object what, Func<PodInfo, int> count)
    {
        if (_snapshot.Get(node.Name) is not { } known || ReferenceEquals(known.Pods, node.Pods)) return 0;
        return node.Pods.Sum(count) - _onNodes.GetOrAdd((known.Pods, what), _ => known.Pods.Sum(count));
    }

    private bool MeetsAll(PodInfo pod) => Terms.All(t => t.Matches(pod, _labelsOf));

    private IEnumerable<AffinityTerm> Forbids(PodInfo other) =>
        other.HasAffinity ? AffinityTerm.RequiredAnti(other, other.Spec).Where(t => t.Matches(_pod, _labelsOf)) : [];

    private static void Add(Dictionary<(string Key, string Value), int> counts, NodeInfo node, IEnumerable<AffinityTerm> terms)
    {
        foreach (var term in terms)
        {
            if (!node.Labels.TryGetValue(term.TopologyKey, out var value)) continue;
            counts[(term.TopologyKey, value)] = counts.GetValueOrDefault((term.TopologyKey, value)) + 1;
        }
    }
}
