using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Fakes;

/// <summary>Writes objects that are given as YAML. They need no <c>apiVersion</c>, and their namespace is <c>default</c>.</summary>
public static class YamlObjects
{
    /// <summary>Creates the objects, or replaces them.</summary>
    public static Task ApplyAsync(this InMemoryApi api, string yaml) => api.ApplyAsync(YamlDocuments.Parse(yaml));

    public static async Task ApplyAsync(this InMemoryApi api, IEnumerable<JsonNode> objects)
    {
        foreach (var o in objects)
        {
            var (type, metadata) = (api.TypeOf((string)o["kind"]!), o["metadata"]!);
            var (ns, name) = (type.Namespaced ? (string?)metadata["namespace"] ?? "default" : null, (string)metadata["name"]!);
            (o["apiVersion"], metadata["namespace"]) = (type.ApiVersion, ns);
            var exists = api.All(type.Plural)
                .Any(e => (string?)e["metadata"]!["name"] == name && (string?)e["metadata"]!["namespace"] == ns);
            await api.WriteAsync(exists ? HttpMethod.Put : HttpMethod.Post, type.Path(ns, exists ? name : null), o.ToJsonString());
        }
    }

    public static Task DeleteAsync(this InMemoryApi api, string kind, string? ns, string name) =>
        api.WriteAsync(HttpMethod.Delete, api.TypeOf(kind).Path(ns, name), "");

    /// <summary>Serves a custom resource, and creates its definition.</summary>
    public static Task DefineAsync(this InMemoryApi api, ResourceType type)
    {
        api.CustomKinds = [.. api.CustomKinds, type];
        return api.ApplyAsync($"kind: CustomResourceDefinition\nmetadata: {{name: {type.GroupResource}}}");
    }

    private static ResourceType TypeOf(this InMemoryApi api, string kind) =>
        api.CustomKinds.Concat(BuiltInResources.All).First(type => type.Kind == kind);

    private static async Task WriteAsync(this InMemoryApi api, HttpMethod method, string path, string body)
    {
        using var client = new HttpClient(api, disposeHandler: false);
        using var request = new HttpRequestMessage(method, "http://cluster" + path) { Content = new StringContent(body, Encoding.UTF8) };
        using var response = await client.SendAsync(request);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }
}
