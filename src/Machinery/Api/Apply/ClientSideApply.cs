using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>Lets kubectl change from client-side to server-side apply and back. Client-side apply keeps the last configuration in an
/// annotation and is recorded as an ordinary update.</summary>
internal static class ClientSideApply
{
    /// <summary>The name under which <c>kubectl apply --server-side</c> applies unless it is given another.</summary>
    public const string Manager = "kubectl";

    /// <summary>The fields that were applied on the client side and have not been changed since. Changing them is not a conflict.</summary>
    public static FieldSet UnchangedFields(JsonObject live, FieldWrite write)
    {
        try
        {
            if (Recorded(live) is not { } text || JsonTree.Parse(Encoding.UTF8.GetBytes(text)) is not JsonObject applied
                || applied["apiVersion"]?.ToString() != write.ApiVersion)
                return new FieldSet();
            var since = DocumentComparison.Of(applied, live, write.Schema);
            return FieldSetBuilder.Of(applied, write.Schema).Except(since.Changed).Except(since.Removed);
        }
        catch (Exception e) when (e is JsonException or FormatException or DecodeException)
        {
            return new FieldSet(); // anyone may have written the annotation
        }
    }

    /// <summary>Updates the annotation of an object that has one. If annotations would become too large, it is removed.</summary>
    public static void Record(JsonObject merged, JsonObject config)
    {
        if (Recorded(merged) is null) return;
        var applied = (JsonObject)Sorted(config)!;
        Annotations(applied)?.Remove(WellKnownLabels.LastApplied);
        var annotations = Annotations(merged)!;
        annotations[WellKnownLabels.LastApplied] = applied.ToJsonString(ApiJson.Options) + "\n";
        if (annotations.Sum(a => a.Key.Length + Encoding.UTF8.GetByteCount(a.Value?.ToString() ?? "")) > ObjectMetaValidator.AnnotationsMax)
            annotations.Remove(WellKnownLabels.LastApplied);
    }

    private static JsonObject? Annotations(JsonObject obj) => obj["metadata"]?["annotations"] as JsonObject;

    private static string? Recorded(JsonObject obj) =>
        Annotations(obj)?[WellKnownLabels.LastApplied]?.ToString() is { Length: > 0 } text ? text : null;

    private static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject obj =>
            new JsonObject(obj.OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => KeyValuePair.Create(m.Key, Sorted(m.Value)))),
        JsonArray list => new JsonArray([.. list.Select(Sorted)]),
        _ => node?.DeepClone(),
    };
}
