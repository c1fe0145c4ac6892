using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Machinery.Cluster.Manifests;

/// <summary>Finds resources by the words that kubectl accepts.</summary>
public static class ResourceLookup
{
    /// <summary>Finds a resource by its name, with or without version and group. As in kubectl, the start of a group is enough, plural
    /// and singular names take precedence over short names, and short names over kinds.</summary>
    public static ResourceType? Find(this IReadOnlyList<ResourceType> all, string word)
    {
        var parts = word.ToLowerInvariant().Split('.', 2);
        var name = parts[0];
        if (parts is not [_, var group]) return Named(all, name);
        return Named([.. all.Where(r => group == r.Group || group == $"{r.Version}.{r.Group}")], name)
            ?? Named([.. all.Where(r => r.Group.StartsWith(group, StringComparison.Ordinal))], name);
    }

    private static ResourceType? Named(IReadOnlyList<ResourceType> candidates, string name) =>
        candidates.FirstOrDefault(r => name == r.Plural || name == r.Singular)
            ?? candidates.FirstOrDefault(r => r.ShortNames.Contains(name))
            ?? candidates.FirstOrDefault(r => string.Equals(name, r.Kind, StringComparison.OrdinalIgnoreCase));
}
