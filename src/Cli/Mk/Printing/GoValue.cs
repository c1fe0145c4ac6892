using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>A JSON value as Go prints it after decoding: <c>[a b]</c>, <c>map[a:1]</c>, <c>1.5e+06</c>.</summary>
internal static class GoValue
{
    public static string Of(JsonNode? node) => node switch
    {
        null => "<nil>",
        JsonArray items => $"[{string.Join(' ', items.Select(Of))}]",
        JsonObject map => $"map[{string.Join(' ', map.OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => $"{m.Key}:{Of(m.Value)}"))}]",
        _ when node.GetValueKind() == JsonValueKind.Number && !long.TryParse(node.ToString(), CultureInfo.InvariantCulture, out _) =>
            Float(node),
        _ => node.ToString(),
    };

    /// <summary>A number that was decoded as a floating-point number, even if it is whole.</summary>
    public static string Float(JsonNode number)
    {
        var value = double.Parse(number.ToString(), CultureInfo.InvariantCulture);
        if (Math.Abs(value) is 0 or (>= 1e-4 and < 1e6)) return value.ToString(CultureInfo.InvariantCulture);
        return Enumerable.Range(0, 17).Select(digits => value.ToString($"e{digits}", CultureInfo.InvariantCulture))
            .First(text => double.Parse(text, CultureInfo.InvariantCulture) == value)
            .Replace("e+0", "e+", StringComparison.Ordinal).Replace("e-0", "e-", StringComparison.Ordinal);
    }
}
