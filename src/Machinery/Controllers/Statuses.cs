using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Controllers;

/// <summary>Tells whether a status has to be written.</summary>
public static class Statuses
{
    /// <summary>Whether the API server would store the same for both. It leaves out most zero values, so a plan can simply count.</summary>
    public static bool Same<T>(T? stored, T wanted)
        where T : class, new()
    {
        stored ??= new T();
        return ApiJson.Serialize(stored).AsSpan().SequenceEqual(ApiJson.Serialize(wanted))
            || JsonNode.DeepEquals(Normalized(stored), Normalized(wanted));
    }

    private static JsonObject Normalized(object status)
    {
        var document = ApiJson.ToDocument(status);
        ZeroValues.Normalize(document, SchemaRegistry.For(status.GetType()));
        return document;
    }
}
