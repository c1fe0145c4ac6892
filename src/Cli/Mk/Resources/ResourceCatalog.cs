using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Cluster.Manifests;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>
/// All resources of the server, found by what users and manifests call them. Groups come in the server's order of preference.
/// </summary>
public sealed class ResourceCatalog
{
    private readonly string? _hint;

    private ResourceCatalog(IReadOnlyList<ResourceType> all, string? hint) => (All, _hint) = (all, hint);

    public IReadOnlyList<ResourceType> All { get; }

    /// <param name="hint">A line that follows the error for an unknown type.</param>
    public static async Task<ResourceCatalog> ReadAsync(ApiSession session, CancellationToken cancellationToken, string? hint = null) =>
        new([.. (await new ApiDiscovery(session.Client).ReadAsync(cancellationToken)).All.Where(r => r.Kind.Length > 0)], hint);

    /// <summary>The resource that a word means, or null.</summary>
    public ResourceType? Find(string word) => All.Find(word);

    /// <exception cref="CommandException">The server has no such resource; in kubectl's words.</exception>
    public ResourceType Resolve(string word) =>
        Find(word) ?? throw new CommandException($"the server doesn't have a resource type \"{word.Split('.')[0]}\"\n{_hint}".TrimEnd());

    /// <exception cref="CommandException">The server has no such kind; in kubectl's words.</exception>
    public ResourceType ForKind(string apiVersion, string kind) =>
        FindKind(apiVersion, kind) ?? throw new CommandException($"no matches for kind \"{kind}\" in version \"{apiVersion}\"");

    /// <summary>The resource a manifest's object belongs to.</summary>
    /// <exception cref="CommandException">The server has no such kind; in kubectl's words.</exception>
    public ResourceType ForManifest(JsonObject item, string file)
    {
        var (version, kind) = ((string?)item["apiVersion"] ?? "", (string?)item["kind"] ?? "");
        var metadata = item["metadata"];
        return FindKind(version, kind) ?? throw new CommandException(
            $"resource mapping not found for name: \"{(string?)metadata?["name"]}\" namespace: \"{(string?)metadata?["namespace"]}\" from \"{file}\": no matches for kind \"{kind}\" in version \"{version}\"\nensure CRDs are installed first");
    }

    /// <summary>The resources of a category such as <c>all</c>.</summary>
    public IReadOnlyList<ResourceType> InCategory(string category) =>
        [.. All.Where(r => r.Categories.Contains(category)).DistinctBy(r => r.GroupResource)];

    private ResourceType? FindKind(string apiVersion, string kind) => All.FirstOrDefault(r => r.Kind == kind && r.ApiVersion == apiVersion);
}
