using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api;

/// <summary>Reads the strings of documents. <see cref="JsonValue.TryGetValue"/> is a generic virtual method, so each call needs a lookup.
/// Most strings of a request come from the decoder, and are read without it.</summary>
public static class JsonScalars
{
    private static readonly Type DecodedString = JsonValue.Create("").GetType();

    /// <returns>Null if the node is not a string.</returns>
    public static string? Text(JsonNode? node) =>
        Decoded(node) ?? (node is JsonValue scalar && scalar.TryGetValue(out string? text) ? text : null);

    /// <summary>Does not decode the text of a parsed value, which would allocate a string each time.</summary>
    internal static bool IsEmptyText(JsonNode? node) => Decoded(node) is { } text
        ? text.Length == 0
        : node is JsonValue scalar && (scalar.TryGetValue(out JsonElement parsed)
            ? parsed.ValueKind == JsonValueKind.String && parsed.ValueEquals(""u8)
            : Text(scalar) is "");

    /// <returns>Null unless the node was created from a string.</returns>
    internal static string? Decoded(JsonNode? node) => node?.GetType() == DecodedString ? node.ToString() : null;
}
