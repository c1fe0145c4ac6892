using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Resources.Validation;

/// <summary>Shows a record in an error message as Kubernetes does, which prints its internal types: all members, with their names in Go.
/// </summary>
public static class InternalValue
{
    private static readonly Dictionary<string, string> GoNames = new(StringComparer.Ordinal)
    {
        ["apiGroup"] = "APIGroup",
        ["apiVersion"] = "APIVersion",
        ["cel"] = "CEL",
        ["ip"] = "IP",
        ["uid"] = "UID",
        ["bool"] = "BoolValue",
        ["int"] = "IntValue",
        ["string"] = "StringValue",
        ["version"] = "VersionValue",
    };

    public static JsonNode? Of<T>(T record)
        where T : class? => record is null ? null : Of(JsonEquality.ToNode(record), SchemaRegistry.For(record.GetType()));

    private static JsonNode? Of(JsonNode? value, SchemaNode schema) => value switch
    {
        // Metadata and label selectors have no internal types.
        JsonObject obj when schema.Type == SchemaType.Object && !IsMeta(schema) => new JsonObject(schema.Fields
            .Where(field => field.Name != "metadata").OrderBy(field => field.Number)
            .Select(field => KeyValuePair.Create(GoName(field.Name), Of(obj[field.Name], field.Node) ?? ZeroOf(field)))),
        JsonArray { Count: 0 } => null,
        JsonArray list when schema.Element is { } element => new JsonArray([.. list.Select(item => Of(item, element))]),
        _ => value?.DeepClone(),
    };

    private static bool IsMeta(SchemaNode schema) => schema.ApiName?.Contains(".meta.", StringComparison.Ordinal) == true;

    private static string GoName(string name) => GoNames.GetValueOrDefault(name) ?? char.ToUpperInvariant(name[0]) + name[1..];

    private static JsonNode? ZeroOf(SchemaField field) => field.Zero == Zero.Kept ? null : field.Node.Type switch
    {
        SchemaType.String => "",
        SchemaType.Integer => 0,
        SchemaType.Boolean => false,
        _ => (JsonNode?)null,
    };
}
