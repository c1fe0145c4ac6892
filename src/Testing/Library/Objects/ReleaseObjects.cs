using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Objects;

/// <summary>The objects that one release of an operator installs, for comparing them with those of another.</summary>
/// <param name="namespaceName">That of the objects that name none.</param>
internal sealed class ReleaseObjects(IReadOnlyList<Manifest> manifests, string? namespaceName)
{
    private readonly ILookup<string, Manifest> _byKey = manifests.ToLookup(manifest => KeyOf(manifest, namespaceName));

    public string? Namespace => namespaceName;

    /// <summary>This release's manifest of the same object, or null.</summary>
    public Manifest? Find(Manifest other) => other.Name is "" ? null : _byKey[KeyOf(other, namespaceName)].LastOrDefault();

    /// <summary>The objects that an upgrade to the other release deletes, in the order of their deletion. Like Helm, it keeps those that
    /// ask for it. It also keeps definitions and namespaces, which would take the user's objects with them.</summary>
    public List<Manifest> DroppedBy(ReleaseObjects next) =>
    [
        .. manifests.Reverse().Where(item => item is { Name: not "", Kind: not ("CustomResourceDefinition" or "Namespace") }
            && next.Find(item) is null && Json.Parse(item.Text).Text("metadata", "annotations", "helm.sh/resource-policy") != "keep"),
    ];

    /// <summary>The JSON merge patch that turns one document into the other. It leaves alone what others have added to the object.
    /// </summary>
    public static JsonObject MergePatch(JsonObject before, JsonObject after)
    {
        var patch = new JsonObject();
        foreach (var name in before.Select(member => member.Key).Union(after.Select(member => member.Key), StringComparer.Ordinal))
        {
            if (JsonNode.DeepEquals(before[name], after[name])) continue;
            patch[name] = (before[name], after[name]) is (JsonObject old, JsonObject next) ? MergePatch(old, next)
                : after[name]?.DeepClone();
        }

        return patch;
    }

    private static string KeyOf(Manifest manifest, string? namespaceName)
    {
        var item = Json.Parse(manifest.Text);
        var group = item.Text("apiVersion").Split('/') is [var name, _] ? name : "";
        return $"{manifest.Kind}.{group} {item.At("metadata", "namespace")?.ToString() ?? namespaceName ?? "default"}/{manifest.Name}";
    }
}
