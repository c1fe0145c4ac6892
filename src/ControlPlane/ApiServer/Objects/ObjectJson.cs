using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>Converts between the text of an object and its document.</summary>
public static class ObjectJson
{
    /// <summary>The caches follow the store in order, so they must not wait behind the requests of a namespace.</summary>
    internal const string Caches = "/caches";

    /// <param name="owner">Whose turn a large object waits for, if not that of its namespace.</param>
    public static JsonObject Parse(ReadOnlySpan<byte> json, string? owner = null) =>
        json.Length > LongWork.LargeTextBytes ? ParseLarge(json.ToArray(), owner ?? LongWork.NamespaceOf(json)) : ParseOnThisThread(json);

    private static JsonObject ParseLarge(byte[] json, string owner) =>
        LongWork.Parse(owner == Caches ? null : owner, () => ParseOnThisThread(json));

    private static JsonObject ParseOnThisThread(ReadOnlySpan<byte> json) =>
        JsonNode.Parse(json, ApiJson.Nodes, ApiJson.ReadingDocuments) as JsonObject
        ?? throw new JsonException("the stored value is not a JSON object");

    public static byte[] ToBytes(JsonObject obj)
    {
        using var text = JsonBuffer.Of(obj);
        return text.Written.ToArray();
    }
}
