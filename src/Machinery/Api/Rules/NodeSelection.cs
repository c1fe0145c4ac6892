using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Which nodes a pod's node selector and node affinity allow.</summary>
public static class NodeSelection
{
    /// <summary>Whether the node selector and the required node affinity hold.</summary>
    public static bool Selects(this PodSpec spec, Node node)
    {
        if (spec.NodeSelector is { } exact && !Selector.Matches(exact, node.Labels)) return false;
        return spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution is not { } required
            || required.NodeSelectorTerms.Any(t => t.Matches(node));
    }

    /// <summary>A term without requirements matches no node.</summary>
    public static bool Matches(this NodeSelectorTerm term, Node node)
    {
        var (expressions, fields) = (term.MatchExpressions ?? [], term.MatchFields ?? []);
        if (expressions.Count == 0 && fields.Count == 0) return false;
        return expressions.All(r => MatchExpression.Holds(r.Operator, r.Values, node.Labels.GetValueOrDefault(r.Key)))
            && fields.All(r => r.Key == "metadata.name" && MatchExpression.Holds(r.Operator, r.Values, node.Name));
    }
}
