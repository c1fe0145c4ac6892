using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Clusters;

/// <summary>Lets the host copy an applied object from store to store. That is the same as applying it again if its creation has no other
/// effect, as for definitions, roles and bindings, which are most of an operator's manifest.</summary>
internal static class StoredCopy
{
    /// <param name="stored">The result of the apply.</param>
    /// <returns>Null if the object must be applied again.</returns>
    public static CopyRequest? RequestFor(string clusterId, JsonNode stored)
    {
        var apiVersion = stored.Text("apiVersion");
        if (apiVersion is not ("apiextensions.k8s.io/v1" or "rbac.authorization.k8s.io/v1") || HasOtherAuthors(stored))
            return null;

        var metadata = stored["metadata"];
        var revision = long.Parse(metadata.Text("resourceVersion"), CultureInfo.InvariantCulture);
        return new(clusterId, apiVersion, stored.Text("kind"), metadata.Text("namespace"), metadata.Text("name"), revision);
    }

    /// <summary>The writes of other clients are not repeated in copies.</summary>
    private static bool HasOtherAuthors(JsonNode stored) => stored.At("metadata").Elements("managedFields")
        .Any(entry => entry.Text("manager") != "mk-testing" && entry.Text("subresource") != "status");
}
