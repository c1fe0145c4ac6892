using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Resources.Validation;

/// <summary>Compares records by their JSON. Absent members, nulls and empty lists and maps are equal.</summary>
public static class JsonEquality
{
    public static bool Same<T>(T a, T b)
        where T : class?
    {
        // Most values have not changed at all, which their bytes show at a fraction of the cost.
        if (ReferenceEquals(a, b) || (a is not null && b is not null && ApiJson.Serialize(a).AsSpan().SequenceEqual(ApiJson.Serialize(b))))
            return true;
        return JsonNode.DeepEquals(Compact(ToNode(a)), Compact(ToNode(b)));
    }

    public static JsonNode? ToNode<T>(T value)
        where T : class? => value is null ? null : ApiJson.ToDocument(value);

    private static JsonNode? Compact(JsonNode? node)
    {
        switch (node)
        {
            case JsonObject obj:
                obj.RemoveAll((_, member) => Compact(member) is null);
                return obj.Count == 0 ? null : obj;
            case JsonArray list:
                foreach (JsonNode? item in list)
                    Compact(item);
                return list.Count == 0 ? null : list;
            default:
                return node;
        }
    }
}
