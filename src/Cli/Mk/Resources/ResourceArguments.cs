using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>What the user named: an object of a resource, or all of them if the name is null.</summary>
public sealed record ResourceTarget(ResourceType Type, string? Name)
{
    /// <summary>The namespace a manifest names; null is the session's.</summary>
    public string? Namespace { get; init; }
}

/// <summary>Reads <c>pods</c>, <c>pod web</c>, <c>pod/web deploy/api</c>, <c>pods,services</c>, <c>all</c>.</summary>
public static class ResourceArguments
{
    /// <exception cref="CommandException">In kubectl's words.</exception>
    public static IReadOnlyList<ResourceTarget> Parse(IReadOnlyList<string> words, ResourceCatalog catalog)
    {
        if (words.Count == 0)
            throw new CommandLineException(
                "You must specify the type of resource to get. Use \"mk api-resources\" for a complete list of supported resources.\n\nerror: Required resource not specified.");
        if (words.Any(w => w.Contains('/', StringComparison.Ordinal)))
        {
            if (words.FirstOrDefault(w => !w.Contains('/', StringComparison.Ordinal)) is not null)
                throw new CommandException(
                    "there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'mk get resource/<resource_name>' instead of 'mk get resource resource/<resource_name>'");
            return [.. words.Select(w => Slashed(w, catalog))];
        }

        if (words.Contains("")) throw new CommandException("resource name may not be empty");
        var types = words[0].Split(',', StringSplitOptions.RemoveEmptyEntries).SelectMany(w => Types(w, catalog)).ToList();
        if (words.Count == 1) return [.. types.Select(t => new ResourceTarget(t, null))];
        return [.. types.SelectMany(t => words.Skip(1).Select(name => new ResourceTarget(t, name)))];
    }

    private static IReadOnlyList<ResourceType> Types(string word, ResourceCatalog catalog) =>
        catalog.InCategory(word) is { Count: > 0 } category ? category : [catalog.Resolve(word)];

    private static ResourceTarget Slashed(string word, ResourceCatalog catalog) => word.Split('/') switch
    {
        [{ Length: > 0 } type, { Length: > 0 } name] => new ResourceTarget(catalog.Resolve(type), name),
        _ => throw new CommandException("arguments in resource/name form must have a single resource and name"),
    };
}
