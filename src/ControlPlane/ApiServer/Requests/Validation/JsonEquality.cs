using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Compares records by the JSON that would be stored. An empty list or map equals an absent one, but an empty record does not:
/// an empty selector matches everything, and an absent one nothing.</summary>
public static class JsonEquality
{
    public static bool Same<T>(T a, T b)
        where T : class?
    {
        // Most values have not changed at all, which their bytes show at a fraction of the cost.
        if (ReferenceEquals(a, b) || (a is not null && b is not null && ApiJson.Serialize(a).AsSpan().SequenceEqual(ApiJson.Serialize(b))))
            return true;
        return JsonNode.DeepEquals(Stored(a), Stored(b));
    }

    public static JsonNode? ToNode<T>(T value)
        where T : class? => value is null ? null : ApiJson.ToDocument(value);

    private static JsonObject? Stored(object? value)
    {
        if (value is null)
            return null;
        JsonObject document = ApiJson.ToDocument(value);
        ZeroValues.Normalize(document, SchemaRegistry.For(value.GetType()));
        return document;
    }
}
