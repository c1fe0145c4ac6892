using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Resources.Applying;

/// <summary>The manifest as it was applied last, which the object carries in an annotation. What was in it and is not in the manifest now,
/// is to be removed; what others set stays.</summary>
public static class LastApplied
{
    public const string Annotation = "kubectl.kubernetes.io/last-applied-configuration";

    /// <summary>The manifest with itself as the annotation, in the form in which kubectl writes it.</summary>
    public static JsonObject Annotate(JsonObject manifest, string ns)
    {
        var modified = Bare(manifest, ns);
        var text = SortedJson.Write(modified) + "\n";
        var annotations = (JsonObject)modified["metadata"]!["annotations"]!;
        annotations[Annotation] = text;
        return modified;
    }

    /// <summary>For other verbs than apply: a manifest that has the annotation gets a current one.</summary>
    public static JsonObject Renew(JsonObject manifest, string ns) =>
        $"{(manifest["metadata"]?["annotations"] as JsonObject)?[Annotation]}".Length > 0 ? Annotate(manifest, ns) : manifest;

    /// <summary>What an object says was applied last; null where it was never applied.</summary>
    public static JsonObject? Of(JsonObject current)
    {
        if ((string?)current["metadata"]?["annotations"]?[Annotation] is not { } text) return null;
        try
        {
            return JsonTree.Parse(Encoding.UTF8.GetBytes(text), repeated: [], JsonLimits.ReaderDepth, int.MaxValue) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JsonObject Bare(JsonObject manifest, string ns)
    {
        var copy = manifest.DeepClone().AsObject();
        if (copy["metadata"] is not JsonObject metadata) copy["metadata"] = metadata = [];
        if (ns.Length > 0) metadata["namespace"] = ns;
        else metadata.Remove("namespace");

        // As in kubectl, an annotation without a value is empty text. Elsewhere, null removes a field.
        var annotations = (metadata["annotations"] as JsonObject ?? []).Where(a => a.Key != Annotation);
        metadata["annotations"] = new JsonObject(annotations.Select(a => KeyValuePair.Create<string, JsonNode?>(a.Key, $"{a.Value}")));
        return copy;
    }
}
