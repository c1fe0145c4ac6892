using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Shows a record in an error message as Kubernetes does, which prints its internal types: all members, with their names in Go.
/// </summary>
public static class InternalValue
{
    /// <summary>The largest value that is converted. Adding its unset fields can make it thirty times as large.</summary>
    private const int LargestBytes = 64 * 1024;

    private static readonly JsonSerializerOptions Indented = new(ApiJson.Options) { WriteIndented = true, IndentSize = 1, NewLine = "\n" };

    /// <summary>Converts a record to its internal form. Values larger than <see cref="LargestBytes"/> are not converted.</summary>
    public static JsonNode? Of<T>(T record)
        where T : class?
    {
        JsonNode? value = JsonEquality.ToNode(record);
        return record is null || IsLarge(value) ? value : Of(value, SchemaRegistry.For(record.GetType()));
    }

    public static JsonArray OfEach<T>(IEnumerable<T> records)
        where T : class => [.. records.Select(Of)];

    /// <summary>What has changed, as a unified diff that begins with a line break. Empty for large values.</summary>
    /// <param name="except">Members that are not shown.</param>
    public static string Difference<T>(T before, T now, params string[] except)
        where T : class =>
            Lines(before, except) is { } a && Lines(now, except) is { } b ? $"\n{UnifiedDiff.Of(a, b)}" : "";

    private static string[]? Lines(object record, string[] except)
    {
        if (IsLarge(JsonEquality.ToNode(record)))
            return null;
        JsonObject value = Of(record)!.AsObject();
        foreach (string name in except)
            value.Remove(InternalNames.Of(name));
        return FieldError.GoJson(value.ToJsonString(Indented)).Split('\n');
    }

    private static bool IsLarge(JsonNode? value) => JsonExtent.Of(value).Bytes > LargestBytes;

    private static JsonNode? Of(JsonNode? value, SchemaNode schema) => value switch
    {
        JsonObject { Count: 0 } when schema.Type == SchemaType.Map => null,
        JsonObject map when schema.Type == SchemaType.Map =>
            new JsonObject(map.OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => Member(m.Key, Of(m.Value, schema.Element!)))),

        // Metadata and label selectors have no internal types.
        JsonObject obj when schema.Type == SchemaType.Object && IsMeta(schema) => new JsonObject(
            InternalNames.Members(schema).Where(f => obj.ContainsKey(f.Name)).Select(f => Member(f.Name, Of(obj[f.Name], f.Node)))),
        JsonObject obj when schema.Definition == SchemaRegistry.For<PodSpec>() => OfPodSpec(obj, schema),
        JsonObject obj when schema.Type == SchemaType.Object => new JsonObject(
            InternalNames.Members(schema).Where(f => !IsTypeMeta(schema, f)).SelectMany(f => Of(obj, f))),
        JsonArray { Count: 0 } => null,
        JsonArray list when schema.Element is { } element => new JsonArray([.. list.Select(item => Of(item, element))]),
        _ => value?.DeepClone(),
    };

    /// <summary>The members of the metadata are those of the object that has it.</summary>
    private static IEnumerable<KeyValuePair<string, JsonNode?>> Of(JsonObject obj, SchemaField field)
    {
        JsonNode? value = Of(obj[field.Name], field.Node);
        return field.Name == "metadata"
            ? (value as JsonObject ?? []).Select(m => Member(m.Key, m.Value?.DeepClone()))
            : [Member(InternalNames.Of(field.Name), value ?? ZeroOf(field))];
    }

    private static JsonObject OfPodSpec(JsonObject spec, SchemaNode schema)
    {
        var result = new JsonObject(InternalNames.Members(schema).Where(f => f.Name != "serviceAccount").SelectMany(f => Of(spec, f)));
        var context = (JsonObject)(result["SecurityContext"] ??= Of(new PodSecurityContext())!);
        foreach ((int i, string name) in InternalNames.HostMembers.Select(InternalNames.Of).Index())
        {
            result.Remove(name, out JsonNode? value);
            context.Insert(i, name, value);
        }
        return result;
    }

    private static KeyValuePair<string, JsonNode?> Member(string name, JsonNode? value) => new(name, value);

    private static bool IsTypeMeta(SchemaNode schema, SchemaField field) =>
        field.Name is "apiVersion" or "kind" && schema.Find("metadata") is not null;

    private static bool IsMeta(SchemaNode schema) => schema.ApiName?.Contains(".meta.", StringComparison.Ordinal) == true;

    private static JsonNode? ZeroOf(SchemaField field) => field.Zero == Zero.Kept ? null : field.Node.Type switch
    {
        SchemaType.String => "",
        SchemaType.Integer or SchemaType.IntOrString => 0,
        SchemaType.Boolean => false,
        SchemaType.Object => Of(new JsonObject(), field.Node),
        _ => (JsonNode?)null,
    };
}
