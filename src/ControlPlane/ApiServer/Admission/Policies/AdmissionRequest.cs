using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>The AdmissionRequest of admission.k8s.io without the objects: the variable <c>request</c> of expressions, and what webhooks
/// get.</summary>
internal static class AdmissionRequest
{
    /// <param name="matched">The resource in the version that a rule names, if that is not the version of the request.</param>
    public static JsonObject Of(AdmissionAttributes a, ResourceDescriptor? matched = null) =>
        WithoutEmpty(new()
        {
            ["kind"] = KindOf(a, matched ?? a.Resource),
            ["resource"] = Resource(matched ?? a.Resource),
            ["subResource"] = a.Subresource,
            ["requestKind"] = KindOf(a, a.Resource),
            ["requestResource"] = Resource(a.Resource),
            ["requestSubResource"] = a.Subresource,
            ["name"] = a.ObjectName,
            ["namespace"] = a.ObjectNamespace,
            ["operation"] = a.Operation.ToString().ToUpperInvariant(),
            ["userInfo"] = WithoutEmpty(new()
            {
                ["username"] = a.User.Name,
                ["uid"] = a.User.Uid,
                ["groups"] = List(a.User.Groups),
                ["extra"] = new JsonObject(a.User.Extra.Select(e => KeyValuePair.Create(e.Key, (JsonNode?)List(e.Value)))),
            }),
            ["dryRun"] = a.DryRun,
            ["options"] = Options(a),
        });

    /// <summary>Kubernetes omits empty members, and expressions rely on that: <c>!has(request.subResource)</c>.</summary>
    private static JsonObject WithoutEmpty(JsonObject members)
    {
        for (var i = members.Count - 1; i >= 0; i--)
        {
            var value = members.GetAt(i).Value;
            if (value is JsonArray { Count: 0 } or JsonObject { Count: 0 }
                || (value is JsonValue scalar && scalar.TryGetValue(out string? text) && text.Length == 0))
                members.RemoveAt(i);
        }

        return members;
    }

    /// <summary>Subresources such as eviction have kinds of their own, in one version.</summary>
    private static JsonObject KindOf(AdmissionAttributes a, ResourceDescriptor resource)
    {
        if ((a.Object ?? a.OldObject) is not { Kind.Length: > 0 } obj || obj.Kind == resource.Kind
            || (string?)obj.Document["apiVersion"] is not { } version)
            return Kind(resource.Group, resource.Version, resource.Kind);
        var slash = version.IndexOf('/', StringComparison.Ordinal);
        return Kind(slash < 0 ? "" : version[..slash], version[(slash + 1)..], obj.Kind);
    }

    /// <summary>The parameters of the request, as the options object that clients know them by.</summary>
    private static JsonObject? Options(AdmissionAttributes a)
    {
        if (a.Operation == AdmissionOperation.Connect) return null;
        var options = a.Operation == AdmissionOperation.Delete && a.Context.DeleteOptions is { } given ? ApiJson.ToDocument(given) : [];
        options["apiVersion"] = "meta.k8s.io/v1";
        options["kind"] = $"{a.Operation}Options";
        if (a.DryRun) options["dryRun"] = new JsonArray("All");
        if (a.Context.FieldManager.Length > 0 && a.Operation != AdmissionOperation.Delete) options["fieldManager"] = a.Context.FieldManager;
        return options;
    }

    private static JsonObject Kind(string group, string version, string kind) =>
        new() { ["group"] = group, ["version"] = version, ["kind"] = kind };

    private static JsonObject Resource(ResourceDescriptor resource) =>
        new() { ["group"] = resource.Group, ["version"] = resource.Version, ["resource"] = resource.Resource };

    private static JsonArray List(IReadOnlyList<string> texts) => [.. texts.Select(t => (JsonNode)t)];
}
