using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>How users and output name resources.</summary>
public static class ResourceNames
{
    extension(ResourceType type)
    {
        /// <summary><c>pod/web</c>, <c>deployment.apps/web</c>: how output names an object.</summary>
        public string Named(string name) => $"{(type.Group.Length == 0 ? type.Singular : $"{type.Singular}.{type.Group}")}/{name}";

        /// <summary>Whether a word means this resource: its plural, singular, short name or kind, with or without the group.</summary>
        public bool IsCalled(string word)
        {
            var dot = word.IndexOf('.');
            var (name, group) = dot < 0 ? (word, null) : (word[..dot], word[(dot + 1)..]);
            if (group is not null && group != type.Group && group != $"{type.Version}.{type.Group}") return false;
            return name == type.Plural || name == type.Singular || type.ShortNames.Contains(name)
                || string.Equals(name, type.Kind, StringComparison.OrdinalIgnoreCase);
        }
    }

    /// <summary>The first resource that a word means. As in kubectl, names come first, then short names, then kinds.</summary>
    public static ResourceType? Find(this IReadOnlyList<ResourceType> all, string word)
    {
        word = word.ToLowerInvariant();
        var name = word.Split('.')[0];
        return all.Where(r => r.IsCalled(word))
            .MinBy(r => name == r.Plural || name == r.Singular ? 0 : r.ShortNames.Contains(name) ? 1 : 2);
    }
}
