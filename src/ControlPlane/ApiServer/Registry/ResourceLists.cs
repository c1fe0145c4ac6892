using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>Rounds requests, limits, capacities and other lists of resources up to <c>1m</c>, as Kubernetes' defaults do.</summary>
internal static class ResourceLists
{
    /// <summary>Does nothing if the object is stored with a finer amount: rounding would change an immutable field, or start a
    /// rollout.</summary>
    /// <param name="old">Null for a new object.</param>
    public static void Round(ResourceDescriptor resource, ApiObject obj, ApiObject? old)
    {
        if (resource is not { IsCustom: false, Group: "" or "apps" or "batch" or "storage.k8s.io" }
            || FineAmounts(obj, resource.Schema) is not { Count: > 0 } amounts
            || resource.Strategy.MustMatchOwner(obj) || (old is not null && FineAmounts(old, resource.Schema).Count > 0))
            return;
        obj.Edit();
        foreach (var (list, name, rounded) in amounts)
            list[name] = rounded.Text;
    }

    private static List<FineAmount> FineAmounts(ApiObject obj, SchemaNode schema)
    {
        List<FineAmount> found = [];
        Find(obj.Document, schema, found);
        return found;
    }

    private static void Find(JsonNode? node, SchemaNode schema, List<FineAmount> found)
    {
        switch (node)
        {
            case JsonObject list when schema.Element?.Type == SchemaType.Quantity:
                foreach (var (name, value) in list)
                    if (Quantity.TryParse(JsonScalars.Text(value) ?? "", out Quantity amount) && amount.RoundedToMilli() != amount)
                        found.Add(new(list, name, amount.RoundedToMilli()));
                break;
            case JsonObject members when schema.Type == SchemaType.Object:
                // The overhead of a pod must equal that of its RuntimeClass, which is not rounded.
                foreach (var (name, value) in members)
                    if (value is not JsonValue && name is not ("metadata" or "overhead") && schema.Find(name) is { } field)
                        Find(value, field.Node, found);
                break;
            case JsonArray items when schema.Element is { IsContainer: true } element:
                foreach (JsonNode? item in items)
                    Find(item, element, found);
                break;
        }
    }

    private sealed record FineAmount(JsonObject List, string Name, Quantity Rounded);
}
