using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>Takes lists of objects apart, and puts them together.</summary>
internal static class ObjectLists
{
    /// <summary>Moves the objects out of a list of the server, and gives each the kind and version that it leaves out there.</summary>
    public static List<JsonObject> Items(JsonObject list, ResourceType type)
    {
        var array = list["items"] as JsonArray ?? [];
        List<JsonObject> items = [.. array.OfType<JsonObject>()];
        array.Clear();
        foreach (var item in items)
        {
            item["apiVersion"] ??= type.ApiVersion;
            item["kind"] ??= type.Kind;
        }

        return items;
    }

    /// <summary>A <c>List</c>, which can hold objects of any kind.</summary>
    public static JsonObject Of(IEnumerable<JsonObject> items, JsonObject? metadata = null) => new()
    {
        ["apiVersion"] = "v1",
        ["kind"] = "List",
        ["metadata"] = metadata ?? [],
        ["items"] = new JsonArray([.. items.Select(item => item.Parent is null ? item : item.DeepClone())]),
    };
}
