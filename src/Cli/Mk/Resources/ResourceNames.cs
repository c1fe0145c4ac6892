using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>How users and output name resources.</summary>
public static class ResourceNames
{
    extension(ResourceType type)
    {
        /// <summary><c>pod/web</c>, <c>deployment.apps/web</c>: how output names an object.</summary>
        public string Named(string name) => $"{(type.Group.Length == 0 ? type.Singular : $"{type.Singular}.{type.Group}")}/{name}";
    }

    /// <summary>Finds a resource by its name, with or without the group. As in kubectl, plural and singular names take precedence over
    /// short names, and short names over kinds.</summary>
    public static ResourceType? Find(this IReadOnlyList<ResourceType> all, string word)
    {
        var parts = word.ToLowerInvariant().Split('.', 2);
        var name = parts[0];
        var candidates = parts is [_, var group] ? [.. all.Where(r => group == r.Group || group == $"{r.Version}.{r.Group}")] : all;
        return candidates.FirstOrDefault(r => name == r.Plural || name == r.Singular)
            ?? candidates.FirstOrDefault(r => r.ShortNames.Contains(name))
            ?? candidates.FirstOrDefault(r => string.Equals(name, r.Kind, StringComparison.OrdinalIgnoreCase));
    }
}
