using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Waiting;

/// <summary>A condition as <c>kubectl wait --for=condition=…</c> understands it.</summary>
internal sealed record Condition(string Type, string Status)
{
    /// <param name="condition"><c>Ready</c> or <c>Ready=False</c>.</param>
    public static Condition Parse(string condition) => condition?.Split('=') switch
    {
        [{ Length: > 0 } type] => new(type, "True"),
        [{ Length: > 0 } type, var status] when status.ToUpperInvariant() is "TRUE" or "FALSE" or "UNKNOWN" => new(type, status),
        _ => throw new ArgumentException(
            $"\"{condition}\" must be the type of a condition, such as Ready, optionally followed by =True, =False or =Unknown.",
            nameof(condition)),
    };

    /// <summary>The condition of this type, whatever its status.</summary>
    public JsonNode? In(JsonNode item) =>
        item.Elements("status", "conditions").FirstOrDefault(c => string.Equals(c.Text("type"), Type, StringComparison.OrdinalIgnoreCase));

    /// <summary>A condition that was observed for an earlier generation does not count.</summary>
    public bool Holds(JsonNode item) => In(item) is { } found
        && string.Equals(found.Text("status"), Status, StringComparison.OrdinalIgnoreCase)
        && !(Number(found.At("observedGeneration") ?? item.At("status", "observedGeneration")) < Number(item.At("metadata", "generation")));

    public override string ToString() => $"{Type}={Status}";

    private static long? Number(JsonNode? value) => long.TryParse(value?.ToString(), CultureInfo.InvariantCulture, out var n) ? n : null;
}
