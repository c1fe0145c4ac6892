using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Options;
using CoreNodeAffinity = MiniKube.Machinery.Api.Types.Core.NodeAffinity;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Filters nodes by node selector and required node affinity, and scores them by preferred node affinity.</summary>
/// <param name="added">Affinity that counts for all pods of the profile in addition to their own.</param>
public sealed class NodeAffinity(CoreNodeAffinity added) : IPreFilterPlugin, IFilterPlugin, IPreScorePlugin, IScorePlugin, IEventHintPlugin
{
    public const string PluginName = "NodeAffinity";
    public const string Reason = "node(s) didn't match Pod's node affinity/selector";
    public const string AddedReason = "node(s) didn't match scheduler-enforced node affinity";
    public const string Conflict = "pod affinity terms conflict";

    public static CoreNodeAffinity NoneAdded { get; } = new();

    public string Name => PluginName;

    /// <exception cref="ConfigurationException">A term is not valid.</exception>
    public static CoreNodeAffinity ReadArguments(YamlObject arguments)
    {
        var affinity = arguments.Typed<CoreNodeAffinity>("addedAffinity") ?? NoneAdded;
        var required = affinity.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? [];
        var preferred = (affinity.PreferredDuringSchedulingIgnoredDuringExecution ?? []).Where(t => t.Weight != 0)
            .Select(t => t.Preference);
        try
        {
            foreach (var term in required.Concat(preferred).OfType<NodeSelectorTerm>()) Validate(term);
            return affinity;
        }
        catch (FormatException e)
        {
            throw new ConfigurationException($"{arguments.Path}.addedAffinity: {e.Message}");
        }
    }

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeLabel, (pod, change) => change.Node is { } node && pod.Spec.Selects(node)),
        new(ClusterEvent.PodUpdated),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (Required(pod) is not { } required)
            return (pod.Spec.NodeSelector?.Count ?? 0) == 0 && AddedTerms is null ? PreFilterResult.Skip : PreFilterResult.Continue;
        if (NamedNodes(required) is not { } names) return PreFilterResult.Continue;
        return names.Count > 0
            ? new PreFilterResult(PluginStatus.Success, names)
            : new PreFilterResult(PluginStatus.Unresolvable(Conflict));
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (node.Node is not { } found) return PluginStatus.Unresolvable(Reason);
        if (AddedTerms is { } terms && !terms.Any(t => t.Matches(found))) return PluginStatus.Unresolvable(AddedReason);
        return pod.Spec.Selects(found) ? PluginStatus.Success : PluginStatus.Unresolvable(Reason);
    }

    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot) =>
        !Preferred(pod).Any() ? PluginStatus.Skip : PluginStatus.Success;

    public long Score(CycleState state, PodInfo pod, NodeInfo node)
    {
        long score = 0;
        foreach (var term in Preferred(pod))
        {
            if (term.Weight != 0 && term.Preference is { } preference && node.Node is { } found && preference.Matches(found))
                score += term.Weight;
        }

        return score;
    }

    public void Normalize(CycleState state, PodInfo pod, Span<long> scores) => Scores.Normalize(scores);

    private IReadOnlyList<NodeSelectorTerm>? AddedTerms => added.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms;

    private static void Validate(NodeSelectorTerm term)
    {
        foreach (var expression in term.MatchExpressions ?? [])
        {
            if (!Enum.TryParse<SelectorOperator>(expression.Operator, out var known))
                throw new FormatException($"operator: Unsupported value: \"{expression.Operator}\"");
            _ = Requirement.Create(expression.Key, known, expression.Values ?? []);
        }

        if (term.MatchFields?.Any(field => field is not { Operator: "In" or "NotIn", Values.Count: 1 }) == true)
            throw new FormatException("matchFields: must have the operator In or NotIn, and one element");
    }

    private static NodeSelector? Required(PodInfo pod) =>
        pod.Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution;

    private IEnumerable<PreferredSchedulingTerm> Preferred(PodInfo pod) =>
        (pod.Spec.Affinity?.NodeAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? []).Concat(
            added.PreferredDuringSchedulingIgnoredDuringExecution ?? []);

    // DaemonSet pods name their node by field. Then no other node has to be evaluated.
    private static HashSet<string>? NamedNodes(NodeSelector required)
    {
        var all = new HashSet<string>(StringComparer.Ordinal);
        foreach (var term in required.NodeSelectorTerms)
        {
            HashSet<string>? ofTerm = null;
            foreach (var field in (term.MatchFields ?? []).Where(f => f is { Key: "metadata.name", Operator: "In" }))
            {
                var names = (field.Values ?? []).ToHashSet(StringComparer.Ordinal);
                if (ofTerm is null) ofTerm = names;
                else ofTerm.IntersectWith(names);
            }

            if (ofTerm is null) return null;
            all.UnionWith(ofTerm);
        }

        return required.NodeSelectorTerms.Count == 0 ? null : all;
    }
}
