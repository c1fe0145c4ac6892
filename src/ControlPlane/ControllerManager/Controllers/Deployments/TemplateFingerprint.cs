using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>Compares pod templates and computes their <c>pod-template-hash</c>. The label of
/// that name, the order of keys, empty lists and zero values do not matter.</summary>
public static class TemplateFingerprint
{
    public const string HashLabel = "pod-template-hash";
    private static readonly ConditionalWeakTable<PodTemplateSpec, Digest> Known = [];
    private static readonly ConditionalWeakTable<ControllerRevision, Digest?> KnownRevisions = [];

    public static bool Same(PodTemplateSpec? a, PodTemplateSpec? b) =>
        a is not null && b is not null && (ReferenceEquals(a, b) || DigestOf(a) == DigestOf(b));

    /// <summary>Decodes each revision only once, and does not keep its template.</summary>
    public static bool Holds(ControllerRevision revision, PodTemplateSpec template) =>
        KnownRevisions.GetValue(revision, static r => r.Template() is { } held ? DigestOf(held) : null) == DigestOf(template);

    /// <summary>A short text that depends on the template and the collision count only.</summary>
    /// <param name="collisions">How often a ReplicaSet with another template already had the name that follows from the hash.</param>
    public static string Hash(PodTemplateSpec template, int? collisions)
    {
        const string Letters = "bcdfghjklmnpqrstvwxz2456789";
        var hash = Fnv(DigestOf(template).Fnv, collisions is > 0 ? $"#{collisions}" : "");
        return string.Concat(
            hash.ToString(System.Globalization.CultureInfo.InvariantCulture).Select(digit => Letters[digit % Letters.Length]));
    }

    // The canonical text takes more memory than the template, so only its hashes are kept.
    private static Digest DigestOf(PodTemplateSpec template) => Known.GetValue(template, static t =>
    {
        var text = Canonical(t);
        return new Digest(Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text))), Fnv(2166136261u, text));
    });

    private static uint Fnv(uint hash, string text)
    {
        foreach (var c in text) hash = (hash ^ c) * 16777619u;
        return hash;
    }

    private static string Canonical(PodTemplateSpec template)
    {
        var node = ApiJson.ToDocument(template);
        if (node["metadata"] is JsonObject metadata)
        {
            (metadata["labels"] as JsonObject)?.Remove(HashLabel);
            metadata.Remove("creationTimestamp");
        }
        ZeroValues.Normalize(node, SchemaRegistry.For<PodTemplateSpec>());
        foreach (var container in ContainersOf(node).Where(c => c["resources"] is JsonObject { Count: 0 })) container.Remove("resources");
        // A stored revision may lack this default.
        foreach (var image in (node["spec"]?["volumes"] as JsonArray ?? []).Select(volume => volume?["image"]).OfType<JsonObject>())
        {
            if ((string?)image["pullPolicy"] == ImagePull.DefaultPolicy((string?)image["reference"])) image.Remove("pullPolicy");
        }
        return Sorted(node)?.ToJsonString() ?? "";
    }

    /// <summary>The containers and init containers of a template in JSON.</summary>
    internal static IEnumerable<JsonObject> ContainersOf(JsonObject template) =>
        ((string[])["initContainers", "containers"]).SelectMany(list => template["spec"]?[list] as JsonArray ?? []).OfType<JsonObject>();

    /// <summary>The same document with sorted keys and without nulls and empty lists.</summary>
    internal static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject o => new JsonObject(o.Where(p => p.Value is not null and not JsonArray { Count: 0 })
            .OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => KeyValuePair.Create(p.Key, Sorted(p.Value)))),
        JsonArray a => new JsonArray([.. a.Select(Sorted)]),
        _ => node?.DeepClone(),
    };

    private sealed record Digest(string Sha256, uint Fnv);
}
