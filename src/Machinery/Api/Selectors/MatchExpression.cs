using System.Globalization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Selectors;

/// <summary>What the operators of label selectors, node selectors and quota scopes mean.</summary>
public static class MatchExpression
{
    /// <summary>For a selector that is known to be valid, this is cheaper than a <see cref="Selector"/>. An empty one matches all.</summary>
    public static bool Matches(this LabelSelector selector, IReadOnlyDictionary<string, string> labels) =>
        (selector.MatchLabels is not { } exact || Selector.Matches(exact, labels))
        && (selector.MatchExpressions ?? []).All(r => Holds(r.Operator, r.Values, labels.GetValueOrDefault(r.Key)));

    /// <summary>An unknown operator matches nothing.</summary>
    /// <param name="value">That of the label; null if the object does not have it.</param>
    public static bool Holds(string? op, IReadOnlyList<string>? values, string? value) =>
        ParseOperator(op) is { } known && Holds(known, values ?? [], value);

    internal static bool Holds(SelectorOperator op, IReadOnlyList<string> values, string? value) => op switch
    {
        SelectorOperator.In => Contains(values, value),
        SelectorOperator.NotIn => !Contains(values, value),
        SelectorOperator.Exists => value is not null,
        SelectorOperator.DoesNotExist => value is null,
        SelectorOperator.Gt => values is [var limit] && Number(value) > Number(limit),
        _ => values is [var limit] && Number(value) < Number(limit),
    };

    internal static SelectorOperator? ParseOperator(string? op) => op switch
    {
        "In" => SelectorOperator.In,
        "NotIn" => SelectorOperator.NotIn,
        "Exists" => SelectorOperator.Exists,
        "DoesNotExist" => SelectorOperator.DoesNotExist,
        "Gt" => SelectorOperator.Gt,
        "Lt" => SelectorOperator.Lt,
        _ => null,
    };

    private static bool Contains(IReadOnlyList<string> values, string? value)
    {
        for (var i = 0; value is not null && i < values.Count; i++)
        {
            if (values[i] == value) return true;
        }

        return false;
    }

    private static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
