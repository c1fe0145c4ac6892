using System.Text.Json.Nodes;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>kube-apiserver stores every definition as v1beta1, in which members that all versions share are written only once.</summary>
internal static class BetaDefinition
{
    public const string ApiVersion = "apiextensions.k8s.io/v1beta1";

    private static readonly (string Shared, string OfVersion)[] Members =
    [
        ("validation", "schema"),
        ("subresources", "subresources"),
        ("additionalPrinterColumns", "additionalPrinterColumns"),
        ("selectableFields", "selectableFields"),
    ];

    /// <summary>Moves the members of the spec to where v1 has them.</summary>
    public static void MoveMembers(JsonObject definition)
    {
        if (definition["spec"] is not JsonObject spec) return;
        foreach (JsonObject version in Objects(spec["versions"]))
        {
            foreach ((string shared, string own) in Members)
                if (spec[shared] is { } value)
                    version[own] = value.DeepClone();
            foreach (JsonObject column in Objects(version["additionalPrinterColumns"]))
                if (column.Remove("JSONPath", out JsonNode? path))
                    column["jsonPath"] = path;
        }
        foreach ((string shared, _) in Members) spec.Remove(shared);
        spec.Remove("version");
        if ((bool?)spec["preserveUnknownFields"] == false) spec.Remove("preserveUnknownFields");
        if (spec["conversion"] is JsonObject conversion && conversion.Remove("webhookClientConfig", out JsonNode? client))
        {
            conversion.Remove("conversionReviewVersions", out JsonNode? versions);
            conversion["webhook"] = new JsonObject { ["clientConfig"] = client, ["conversionReviewVersions"] = versions };
        }
    }

    private static IEnumerable<JsonObject> Objects(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonObject>();
}
