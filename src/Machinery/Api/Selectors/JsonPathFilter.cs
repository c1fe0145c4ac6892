using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Selectors;

/// <summary>A filter <c>?(@.path OP value)</c> over the elements of a list; without an operator it asks whether the path exists.</summary>
public sealed class JsonPathFilter
{
    private static readonly string[] Operators = ["==", "!=", "<=", ">=", "<", ">"];

    private readonly JsonPathExpression _left;
    private readonly string? _comparison;
    private readonly string? _literal;
    private readonly double? _literalNumber;
    private readonly JsonPathExpression? _right;

    private JsonPathFilter(JsonPathExpression left, string? comparison, string? literal, JsonPathExpression? right)
    {
        _left = left;
        _comparison = comparison;
        _literal = literal;
        _literalNumber = NumberOf(literal);
        _right = right;
    }

    public static JsonPathFilter Parse(string text)
    {
        foreach (var candidate in Operators)
        {
            var at = text.IndexOf(candidate, StringComparison.Ordinal);
            if (at < 0) continue;
            var value = text[(at + candidate.Length)..].Trim();
            var path = JsonPathExpression.Parse(text[..at].Trim());
            return value.StartsWith('@') || value.StartsWith('$')
                ? new JsonPathFilter(path, candidate, null, JsonPathExpression.Parse(value))
                : new JsonPathFilter(path, candidate, value.Length > 1 && value[0] is '"' or '\'' ? value[1..^1] : value, null);
        }

        return new JsonPathFilter(JsonPathExpression.Parse(text), null, null, null);
    }

    public IEnumerable<JsonNode?> Apply(JsonNode? node) => (node as JsonArray)?.Where(Holds) ?? [];

    private bool Holds(JsonNode? item)
    {
        var found = _left.Select(item ?? new JsonObject(), item).ToList();
        if (_comparison is null) return found.Count > 0;
        if (found.Count == 0) return false;
        var expected = _right is null ? _literal! : JsonPathExpression.Text(_right.Select(item!, item).FirstOrDefault());
        var order = Compare(found[0], expected);
        return _comparison switch
        {
            "==" => order == 0,
            "!=" => order != 0,
            "<" => order < 0,
            ">" => order > 0,
            "<=" => order <= 0,
            _ => order >= 0,
        };
    }

    private static double? NumberOf(string? text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private int Compare(JsonNode? node, string expected)
    {
        if (node?.GetValueKind() == JsonValueKind.Number && (_right is null ? _literalNumber : NumberOf(expected)) is { } number)
            return ((double)node).CompareTo(number);
        return string.CompareOrdinal(JsonPathExpression.Text(node), expected);
    }
}
