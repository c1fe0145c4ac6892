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
    private readonly HashSet<string> _warned = [];

    private ResourceCatalog(IReadOnlyList<ResourceType> all, string? hint) => (All, _hint) = (all, hint);

    public IReadOnlyList<ResourceType> All { get; }

    /// <param name="hint">A line that follows the error for an unknown type.</param>
    public static async Task<ResourceCatalog> ReadAsync(ApiSession session, CancellationToken cancellationToken, string? hint = null) =>
        new([.. (await new ApiDiscovery(session.Client).ReadAsync(cancellationToken)).All.Where(r => r.Kind.Length > 0)], hint);

    /// <summary>For a verb that acts only on a built-in kind, and so need not ask the server.</summary>
    public static ResourceCatalog BuiltIn() => new(BuiltInResources.All, hint: null);

    /// <summary>The resource that a word means, or null.</summary>
    public ResourceType? Find(string word) => All.Find(word);

    /// <summary>Warns if the word is a short name of other resources too.</summary>
    /// <exception cref="CommandException">The server has no such resource; in kubectl's words.</exception>
    public ResourceType Resolve(string word)
    {
        var name = word.Split('.', 2) is [var resource, [_, ..] group]
            ? $"\"{resource}\" in group \"{group}\""
            : $"\"{word.TrimEnd('.')}\"";
        var type = Find(word) ?? throw new CommandException($"the server doesn't have a resource type {name}\n{_hint}".TrimEnd());
        if (word == type.Plural || word == type.Singular || !type.ShortNames.Contains(word) || !_warned.Add(word)) return type;
        foreach (var other in All.Where(r => r.ShortNames.Contains(word)).Select(r => r.GroupResource).Except([type.GroupResource]))
            Console.Error.WriteLine($"Warning: short name \"{word}\" could also match lower priority resource {other}");
        return type;
    }

    /// <exception cref="CommandException">The server has no such kind; in kubectl's words.</exception>
    public ResourceType ForKind(string apiVersion, string kind) =>
        FindKind(apiVersion, kind) ?? throw new CommandException($"no matches for kind \"{kind}\" in version \"{apiVersion}\"");

    /// <summary>The resource of an object that the server has sent. That of a subresource may have a kind of its own.</summary>
    public ResourceType Of(JsonObject item)
    {
        var (version, kind) = ((string?)item["apiVersion"] ?? "", (string?)item["kind"] ?? "");
        return FindKind(version, kind)
            ?? new ResourceType { Group = version.Split('/') is [var group, _] ? group : "", Version = "", Kind = kind, Plural = "" };
    }

    /// <summary>The resource a manifest's object belongs to, or null if the server has no such kind.</summary>
    public ResourceType? ForManifest(JsonObject item, string file, Action<CommandException> failed)
    {
        var (version, kind) = ((string?)item["apiVersion"] ?? "", (string?)item["kind"] ?? "");
        if (FindKind(version, kind) is { } type) return type;
        var metadata = item["metadata"];
        failed(new CommandException(
            $"resource mapping not found for name: \"{(string?)metadata?["name"]}\" namespace: \"{(string?)metadata?["namespace"]}\" from \"{file}\": no matches for kind \"{kind}\" in version \"{version}\"\nensure CRDs are installed first"));
        return null;
    }

    /// <summary>The resources of a category such as <c>all</c>.</summary>
    public IReadOnlyList<ResourceType> InCategory(string category) =>
        [.. All.Where(r => r.Categories.Contains(category)).DistinctBy(r => r.GroupResource)];

    private ResourceType? FindKind(string apiVersion, string kind) => All.FirstOrDefault(r => r.Kind == kind && r.ApiVersion == apiVersion);
}
