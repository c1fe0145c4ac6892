using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.OpenApi;
using MiniKube.Machinery.Api;
using Shape = System.Func<System.Text.Json.Nodes.JsonNode?, bool>;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Checks the types of the members of an OpenAPI v2 document. Go clients reject the merged document of all groups if one member
/// has the wrong type. Pure.</summary>
internal static class OpenApiShapes
{
    /// <summary>Members that have the same type in all objects.</summary>
    private static readonly (string Names, Shape Shape)[] Common =
    [
        ("description title format type pattern collectionFormat", IsText),
        ("nullable exclusiveMaximum exclusiveMinimum uniqueItems", IsFlag),
        ("maxLength minLength maxItems minItems maxProperties minProperties", IsInteger),
        ("maximum minimum multipleOf", node => node?.GetValueKind() == JsonValueKind.Number),
        ("enum", ListOf(IsAny)),
        ("externalDocs", node => node is JsonObject docs && docs.All(member => IsText(member.Value))),
        ("$ref", node => JsonScalars.Text(node) is ['#', '/', ..] target && !target.Any(c => c == '%' || char.IsControl(c))),
    ];

    private static readonly Shape Schema = ObjectWith(
        ("id discriminator", IsText),
        ("readOnly", IsFlag),
        ("required", ListOf(IsText)),
        ("items not", IsSchema),
        ("allOf oneOf anyOf", ListOf(IsSchema)),
        ("properties patternProperties definitions", MapOf(IsSchema)),
        ("additionalProperties additionalItems", node => IsFlag(node) || IsSchema(node)),
        ("$schema dependencies", _ => false),
        (OpenApiSchemas.KindsExtension, ListOf(IsKind)));

    /// <summary>Validates a parameter, a header, or the <c>items</c> of either.</summary>
    private static readonly Shape Parameter = ObjectWith(
        ("name in", IsText),
        ("required allowEmptyValue", IsFlag),
        ("schema", IsSchema),
        ("items", IsParameter));

    private static readonly Shape Response = ObjectWith(
        ("schema", IsSchema),
        ("headers", MapOf(IsParameter)),
        ("examples", MapOf(IsAny)));

    private static readonly Shape Operation = ObjectWith(
        ("summary operationId", IsText),
        ("deprecated", IsFlag),
        ("consumes produces schemes tags", ListOf(IsText)),
        ("security", ListOf(MapOf(ListOf(IsText)))),
        ("parameters", ListOf(IsParameter)),
        ("responses", node => node is JsonObject responses && responses.All(IsResponse)),
        (OpenApiSchemas.KindsExtension, IsKind));

    private static readonly Shape Path = ObjectWith(
        ("get put post delete options head patch", Operation),
        ("parameters", ListOf(IsParameter)));

    public static bool IsSchema(JsonNode? node) => Schema(node);

    public static bool IsParameter(JsonNode? node) => Parameter(node);

    public static bool IsPath(JsonNode? node) => Path(node);

    /// <summary>Ignores the case of names, as Go does. Rejects non-ASCII names, because Go can match them to ASCII ones.</summary>
    private static Shape ObjectWith(params (string Names, Shape Shape)[] members)
    {
        var shapes = members.Concat(Common).SelectMany(row => row.Names.Split(' ').Select(name => (name, row.Shape)))
            .ToDictionary(StringComparer.OrdinalIgnoreCase);
        return node => node is JsonObject found && found.All(m => Ascii.IsValid(m.Key) && shapes.GetValueOrDefault(m.Key, IsAny)(m.Value));
    }

    private static Shape ListOf(Shape item) => node => node is JsonArray items && items.All(item);

    private static Shape MapOf(Shape value) => node => node is JsonObject map && map.All(entry => value(entry.Value));

    private static bool IsResponse(KeyValuePair<string, JsonNode?> entry) => entry.Key is ['x', '-', ..]
        || (entry.Key is "default" or [>= '1' and <= '9', >= '0' and <= '9', >= '0' and <= '9'] && Response(entry.Value));

    private static bool IsKind(JsonNode? node) =>
        node is JsonObject kind && IsText(kind["group"]) && IsText(kind["version"]) && IsText(kind["kind"]);

    private static bool IsText(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String;

    private static bool IsFlag(JsonNode? node) => node?.GetValueKind() is JsonValueKind.True or JsonValueKind.False;

    private static bool IsInteger(JsonNode? node) => node is JsonValue value && value.TryGetValue(out long _);

    private static bool IsAny(JsonNode? node) => true;
}
