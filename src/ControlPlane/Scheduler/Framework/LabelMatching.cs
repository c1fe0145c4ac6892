using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Whether labels match a label selector. An empty selector matches everything.</summary>
public static class LabelMatching
{
    public static bool Matches(LabelSelector selector, IReadOnlyDictionary<string, string> labels) =>
        (selector.MatchLabels is not { } exact || Selector.Matches(exact, labels))
        && (selector.MatchExpressions ?? []).All(r => Matches(r, labels.GetValueOrDefault(r.Key)));

    private static bool Matches(LabelSelectorRequirement requirement, string? value)
    {
        var values = requirement.Values ?? [];
        return requirement.Operator switch
        {
            "In" => value is not null && values.Contains(value),
            "NotIn" => value is null || !values.Contains(value),
            "Exists" => value is not null,
            "DoesNotExist" => value is null,
            _ => false,
        };
    }
}
