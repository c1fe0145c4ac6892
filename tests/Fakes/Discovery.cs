using System.Text.Json;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Fakes;

/// <summary>The discovery documents of <see cref="InMemoryApi"/>: all built-in resources that are stored.</summary>
internal static class Discovery
{
    /// <summary>Null where the path is not that of a discovery document.</summary>
    public static string? Answer(string path, Func<ResourceType, bool> shows)
    {
        if (path is not ("/api" or "/apis")) return null;
        var groups = BuiltInResources.All.Where(r => r.Can("watch") && shows(r) && r.Group.Length == 0 == (path == "/api"))
            .GroupBy(r => r.Group)
            .Select(g => new
            {
                metadata = new { name = g.Key },
                versions = g.GroupBy(r => r.Version).Select(
                    v => new { version = v.Key, freshness = "Current", resources = v.Select(Describe) }),
            });
        return JsonSerializer.Serialize(new { kind = "APIGroupDiscoveryList", apiVersion = "apidiscovery.k8s.io/v2", items = groups });
    }

    private static object Describe(ResourceType type) => new
    {
        resource = type.Plural,
        responseKind = new { group = type.Group, version = type.Version, kind = type.Kind },
        scope = type.Namespaced ? "Namespaced" : "Cluster",
        singularResource = type.Singular,
        verbs = type.Verbs,
    };
}
