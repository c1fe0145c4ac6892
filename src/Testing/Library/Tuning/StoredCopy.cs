using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Tuning;

/// <summary>Lets the host copy an applied object from store to store. That is the same as applying it again if its creation has no other
/// effect, as for definitions, roles and bindings, which are most of an operator's manifest.</summary>
internal static class StoredCopy
{
    /// <summary>Returns a step that has the effect of <paramref name="apply"/>, and calls it if the object cannot be copied.</summary>
    /// <param name="stored">The result of the apply in <paramref name="source"/>.</param>
    public static Func<TestCluster, CancellationToken, Task> Or(TestCluster source, JsonNode stored,
        Func<TestCluster, CancellationToken, Task> apply)
    {
        if (stored.Text("apiVersion") is not ("apiextensions.k8s.io/v1" or "rbac.authorization.k8s.io/v1") || HasOtherAuthors(stored))
            return apply;
        var request = new JsonObject
        {
            ["from"] = source.Id,
            ["apiVersion"] = stored.Text("apiVersion"),
            ["kind"] = stored.Text("kind"),
            ["namespace"] = stored.Text("metadata", "namespace"),
            ["name"] = stored.Text("metadata", "name"),
            ["revision"] = long.Parse(stored.Text("metadata", "resourceVersion"), CultureInfo.InvariantCulture),
        };
        return async (copy, token) =>
        {
            var answer = copy.Host == source.Host
                ? await copy.Host.Control.SendAsync(HttpMethod.Post, $"/clusters/{copy.Id}/objects", request, token).ConfigureAwait(false)
                : null;
            if ((bool?)answer?["copied"] != true) await apply(copy, token).ConfigureAwait(false);
        };
    }

    /// <summary>The writes of other clients are not repeated in copies.</summary>
    private static bool HasOtherAuthors(JsonNode stored) => stored.At("metadata").Elements("managedFields")
        .Any(entry => entry.Text("manager") != "mk-testing" && entry.Text("subresource") != "status");
}
