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
    private readonly IReadOnlyList<AffinityTerm> _terms;
    private readonly IReadOnlyList<AffinityTerm> _antiTerms;
    private readonly Dictionary<(Rule Rule, string Key, string Value), int> _counts = [];
    private readonly HashSet<string> _forbiddingKeys = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<PodInfo, (Rule Rule, string Key)[]> _ofPods = [];
    private readonly int _allWanted;

    public AffinityCounts(PodInfo pod, ClusterSnapshot snapshot, NamespaceLabels labelsOf)
    {
        (_pod, _snapshot, _labelsOf) = (pod, snapshot, labelsOf);
        _terms = AffinityTerm.Required(pod, pod.Spec);
        _antiTerms = AffinityTerm.RequiredAnti(pod, pod.Spec);
        foreach (var node in HasTerms ? snapshot.Nodes : snapshot.NodesWithAffinity)
        {
            foreach (var (rule, key) in RelevantPods(node).SelectMany(MatchesOf))
            {
                if (!node.Labels.TryGetValue(key, out var value)) continue;
                _counts[(rule, key, value)] = _counts.GetValueOrDefault((rule, key, value)) + 1;
                if (rule == Rule.Wanted) _allWanted++;
                if (rule == Rule.Forbidden) _forbiddingKeys.Add(key);
            }
        }
    }

    private enum Rule
    {
        /// <summary>The other pod matches all affinity terms of the pod.</summary>
        Wanted,

        /// <summary>The other pod matches an anti-affinity term of the pod.</summary>
        Avoided,

        /// <summary>An anti-affinity term of the other pod matches the pod.</summary>
        Forbidden,
    }

    public bool IsIdle => !HasTerms && _counts.Count == 0;

    private bool HasTerms => _terms.Count > 0 || _antiTerms.Count > 0;

    /// <summary>Checks the three rules in turn. The node may have other pods than in the snapshot: preemption tries it without some,
    /// and nominated pods are added.</summary>
    public PluginStatus Check(NodeInfo node)
    {
        var changes = ChangesOn(node);
        if (!HasWanted()) return InterPodAffinityPlugin.LacksAffinity;
        if (_antiTerms.Any(term => Has(Rule.Avoided, term.TopologyKey))) return InterPodAffinityPlugin.HasAvoided;
        var keys = changes is null ? _forbiddingKeys : _forbiddingKeys.Concat(changes.Keys.Select(change => change.Key));
        return keys.Any(key => Has(Rule.Forbidden, key)) ? InterPodAffinityPlugin.IsForbidden : PluginStatus.Success;

        bool Has(Rule rule, string key) => node.Labels.TryGetValue(key, out var value)
            && _counts.GetValueOrDefault((rule, key, value)) + (changes?.GetValueOrDefault((rule, key)) ?? 0) > 0;

        bool HasWanted()
        {
            if (_terms.All(term => Has(Rule.Wanted, term.TopologyKey))) return true;
            if (!_terms.All(term => node.Labels.ContainsKey(term.TopologyKey))) return false;

            // The first pod of a group that has affinity to itself fits everywhere.
            var added = changes?.Where(change => change.Key.Rule == Rule.Wanted).Sum(change => change.Value) ?? 0;
            return _allWanted + added == 0 && MeetsAllTerms(_pod);
        }
    }

    private PodSet RelevantPods(NodeInfo node) => HasTerms ? node.Pods : node.PodsWithAffinity;

    /// <summary>How the counts of the node's own topology differ from the snapshot. Null if it has the same pods.</summary>
    private Dictionary<(Rule Rule, string Key), int>? ChangesOn(NodeInfo node)
    {
        if (_snapshot.Get(node.Name) is not { } known || ReferenceEquals(RelevantPods(known), RelevantPods(node))) return null;
        var changes = new Dictionary<(Rule Rule, string Key), int>();
        Add(node, 1);
        Add(known, -1);
        return changes;

        // A node can be tried many times, so the matches of its pods are remembered.
        void Add(NodeInfo version, int change)
        {
            foreach (var match in RelevantPods(version).SelectMany(pod => _ofPods.GetOrAdd(pod, MatchesOf)))
            {
                if (node.Labels.ContainsKey(match.Key)) changes[match] = changes.GetValueOrDefault(match) + change;
            }
        }
    }

    /// <summary>One entry for each term that matches.</summary>
    private (Rule Rule, string Key)[] MatchesOf(PodInfo other)
    {
        List<(Rule, string)>? matches = null;
        if (_terms.Count > 0 && MeetsAllTerms(other)) matches = [.. _terms.Select(term => (Rule.Wanted, term.TopologyKey))];
        for (var i = 0; i < _antiTerms.Count; i++)
        {
            if (_antiTerms[i].Matches(other, _labelsOf)) (matches ??= []).Add((Rule.Avoided, _antiTerms[i].TopologyKey));
        }

        if (!other.HasAffinity) return matches?.ToArray() ?? [];
        foreach (var term in AffinityTerm.RequiredAnti(other, other.Spec))
        {
            if (term.Matches(_pod, _labelsOf)) (matches ??= []).Add((Rule.Forbidden, term.TopologyKey));
        }

        return matches?.ToArray() ?? [];
    }

    private bool MeetsAllTerms(PodInfo pod) => _terms.All(term => term.Matches(pod, _labelsOf));
}
