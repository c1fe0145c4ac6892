using System.Text.Json;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Client.Discovery;

/// <summary>Asks a server which resources it serves, built-in and added ones alike, by aggregated discovery.</summary>
public sealed class ApiDiscovery(KubeClient client)
{
    private const string Accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

    /// <exception cref="StatusException">The server refused.</exception>
    /// <exception cref="JsonException">The answer is not a discovery document.</exception>
    public async Task<DiscoveredResources> ReadAsync(CancellationToken cancellationToken)
    {
        List<ResourceType> resources = [];
        List<string> failed = [];
        foreach (var root in (string[])["/api", "/apis"])
        {
            var answer = (await client.Raw.SendAsync(HttpMethod.Get, root, default, null, Accept, cancellationToken)).EnsureSuccess();
            using var document = JsonDocument.Parse(answer.Body, ApiJson.ReadingDocuments);
            try
            {
                foreach (var group in Elements(document.RootElement, "items")) AddGroup(group, resources, failed);
            }
            catch (InvalidOperationException e)
            {
                // A member has another type than it should.
                throw new JsonException($"{root} is not a discovery document: {e.Message}", e);
            }
        }

        return new DiscoveredResources(resources, failed);
    }

    private static void AddGroup(JsonElement group, List<ResourceType> resources, List<string> failed)
    {
        var name = group.TryGetProperty("metadata", out var metadata) ? Text(metadata, "name") : "";
        foreach (var version in Elements(group, "versions"))
        {
            var number = Text(version, "version");
            if (Text(version, "freshness") == "Stale") failed.Add(name.Length == 0 ? number : $"{name}/{number}");
            else resources.AddRange(Elements(version, "resources").Select(r => Read(name, number, r)));
        }
    }

    private static ResourceType Read(string group, string version, JsonElement resource)
    {
        var kind = resource.TryGetProperty("responseKind", out var response) ? Text(response, "kind") : "";
        var found = new ResourceType
        {
            Group = group,
            Version = version,
            Kind = kind,
            Plural = Text(resource, "resource"),
            Singular = Text(resource, "singularResource") is { Length: > 0 } singular ? singular : kind.ToLowerInvariant(),
            Namespaced = Text(resource, "scope") == "Namespaced",
            ShortNames = Strings(resource, "shortNames"),
            Categories = Strings(resource, "categories"),
            Verbs = Strings(resource, "verbs"),
        };
        // Most commands need no schema, and so need not build the catalogue.
        return found with { LazySchema = new(() => BuiltInResources.ForKind(found.ApiVersion, kind)?.Schema!) };
    }

    private static IEnumerable<JsonElement> Elements(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var list) && list.ValueKind == JsonValueKind.Array ? list.EnumerateArray() : [];

    private static string[] Strings(JsonElement parent, string name) => [.. Elements(parent, name).Select(v => v.GetString() ?? "")];

    private static string Text(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) ? value.GetString() ?? "" : "";
}

/// <summary>What a server serves: groups in its order, and the versions of a group with the preferred one first.</summary>
/// <param name="Failed">Group versions that the server could not describe, as <c>group/version</c>: their resources are missing
/// here.</param>
public sealed record DiscoveredResources(IReadOnlyList<ResourceType> All, IReadOnlyList<string> Failed)
{
    /// <summary>Each resource once, in the preferred version of its group.</summary>
    public IEnumerable<ResourceType> Preferred => All.DistinctBy(r => r.GroupResource);

    /// <summary>The resource that serves a kind; null if there is none. The given version is preferred, because another server may serve
    /// the other ones. As in client-go, the kind may be in lower case.</summary>
    public ResourceType? ForKind(string apiVersion, string kind)
    {
        var group = apiVersion.Contains('/', StringComparison.Ordinal)
            ? apiVersion[..apiVersion.IndexOf('/', StringComparison.Ordinal)]
            : "";
        return All
            .Where(r => r.Group == group && (r.Kind == kind || string.Equals(r.Kind.ToLowerInvariant(), kind, StringComparison.Ordinal)))
            .OrderBy(r => (r.ApiVersion != apiVersion, r.Kind != kind)).FirstOrDefault();
    }

    /// <summary>Like <see cref="ForKind"/>, but in the preferred version of the group, whichever version is given.</summary>
    public ResourceType? PreferredForKind(string apiVersion, string kind) =>
        ForKind(apiVersion, kind) is { } found ? All.First(r => r.Group == found.Group && r.Kind == found.Kind) : null;
}
