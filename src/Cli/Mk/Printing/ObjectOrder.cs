using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>The order of <c>--sort-by</c>: numbers and quantities by value, other text by its bytes, absent values first.</summary>
public sealed class ObjectOrder : IComparer<JsonNode?>
{
    private readonly string _text;
    private readonly JsonPathExpression _path;

    private ObjectOrder(string text, JsonPathExpression path) => (_text, _path) = (text, path);

    /// <exception cref="CommandException">The path is malformed.</exception>
    public static ObjectOrder By(string path) => new("{" + RelaxedPath.Bare(path) + "}", RelaxedPath.Parse(path));

    /// <exception cref="CommandException">There are several items, and none has such a value.</exception>
    public IEnumerable<T> Sort<T>(IReadOnlyList<T> items, Func<T, JsonNode> of)
    {
        var keyed = items.Select(i => (Item: i, Key: _path.Select(of(i), of(i)).FirstOrDefault())).ToList();
        if (keyed.Count > 1 && keyed.TrueForAll(k => k.Key is null))
            throw new CommandException($"couldn't find any field with path \"{_text}\" in the list of objects");
        return keyed.OrderBy(k => k.Key, this).Select(k => k.Item);
    }

    public int Compare(JsonNode? x, JsonNode? y)
    {
        if (x is null || y is null) return (x is null ? 0 : 1) - (y is null ? 0 : 1);
        if (x.GetValueKind() == JsonValueKind.Number && y.GetValueKind() == JsonValueKind.Number) return ((double)x).CompareTo((double)y);
        var (first, second) = (JsonPathExpression.Text(x), JsonPathExpression.Text(y));
        if (Quantity.TryParse(first, out var amount) && Quantity.TryParse(second, out var other)) return amount.CompareTo(other);
        return string.CompareOrdinal(first, second);
    }
}
