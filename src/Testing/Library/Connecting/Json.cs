using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Connecting;

/// <summary>Reads and writes JSON as deep as the API server allows it. The schemas of definitions exceed .NET's default.</summary>
internal static class Json
{
    private static readonly JsonSerializerOptions Writing =
        new() { MaxDepth = ProtocolJson.MaxDepth, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <exception cref="JsonException">The text is not JSON, or is <c>null</c>.</exception>
    public static JsonNode Parse(string text) =>
        JsonNode.Parse(text, documentOptions: new() { MaxDepth = ProtocolJson.MaxDepth })
        ?? throw new JsonException("The JSON value is null.");

    public static string Write(JsonNode node) => node.ToJsonString(Writing);

    /// <param name="record">Its type must be listed in <see cref="ProtocolJson"/>.</param>
    public static JsonNode From(object record) => JsonSerializer.SerializeToNode(record, record.GetType(), ProtocolJson.Default)!;

    /// <summary>Reads a record whose type is listed in <see cref="ProtocolJson"/>.</summary>
    public static T As<T>(this JsonNode node) => (T)node.Deserialize(typeof(T), ProtocolJson.Default)!;

    /// <summary>The value at a path of members, or null if something on the way is missing or not an object.</summary>
    public static JsonNode? At(this JsonNode? node, params string[] path) => path.Aggregate(node, (at, name) => (at as JsonObject)?[name]);

    /// <summary>As <see cref="At"/>, but as text, which is empty if there is no value.</summary>
    public static string Text(this JsonNode? node, params string[] path) => node.At(path)?.ToString() ?? "";

    /// <summary>The elements of the array at a path; none if there is no array.</summary>
    public static IEnumerable<JsonNode> Elements(this JsonNode? node, params string[] path) =>
        (node.At(path) as JsonArray)?.OfType<JsonNode>() ?? [];
}
