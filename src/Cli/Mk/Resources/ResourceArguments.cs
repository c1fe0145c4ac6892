using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>What the user named: an object of a resource, or all of them if the name is null.</summary>
public sealed record ResourceTarget(ResourceType Type, string? Name)
{
    /// <summary>Empty for all namespaces, and for a cluster-scoped resource.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>The object as a file has it, if it was named by a file.</summary>
    public JsonObject? Manifest { get; init; }

    /// <summary>The name of that file, for messages.</summary>
    public string File { get; init; } = "";
}

/// <summary>The arguments that name objects: <c>pods</c>, <c>pod web</c>, <c>pod/web deploy/api</c>, <c>pods,services</c>, <c>all</c>.
/// </summary>
/// <param name="Names">The names after the one type.</param>
/// <param name="Pairs">Names that each have a type of their own. Then there are no other types and names.</param>
public sealed record ResourceArguments(IReadOnlyList<string> Types, IReadOnlyList<string> Names,
    IReadOnlyList<(string Type, string Name)> Pairs)
{
    /// <summary>The targets of words that need no selectors. A type alone stands for all of its objects.</summary>
    /// <exception cref="CommandException">In kubectl's words.</exception>
    public static IReadOnlyList<ResourceTarget> Parse(IReadOnlyList<string> words, ResourceCatalog catalog) =>
        words.Contains("") ? throw new CommandException("resource name may not be empty") : Split(words).Resolve(catalog);

    /// <exception cref="CommandException">The forms are mixed, or one is incomplete; in kubectl's words.</exception>
    public static ResourceArguments Split(IReadOnlyList<string> words)
    {
        if (words.Count == 0) return new([], [], []);
        List<string> types = [.. words[0].Split(',').Distinct()];
        if (types.Count > 1 && words.Count > 1) words = [.. types.SelectMany(type => words.Skip(1).Select(name => $"{type}/{name}"))];
        var slashed = words.Count(w => w.Contains('/', StringComparison.Ordinal));
        if (slashed == 0) return new(types, [.. words.Skip(1)], []);
        return slashed == words.Count ? new([], [], [.. words.Select(Pair)]) : throw new CommandException(
            "there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'mk get resource/<resource_name>' instead of 'mk get resource resource/<resource_name>'");
    }

    /// <exception cref="CommandException">The server does not have a type, or a name follows a category of several.</exception>
    public IReadOnlyList<ResourceTarget> Resolve(ResourceCatalog catalog)
    {
        if (Pairs.Count > 0) return [.. Pairs.Select(pair => new ResourceTarget(catalog.Resolve(pair.Type), pair.Name))];
        var types = Types.SelectMany(word => catalog.InCategory(word) is [_, ..] category ? category : [catalog.Resolve(word)])
            .Distinct().ToList();
        if (Names.Count == 0) return [.. types.Select(type => new ResourceTarget(type, null))];
        return types is [var only]
            ? [.. Names.Select(name => new ResourceTarget(only, name))]
            : throw new CommandException("you must specify only one resource");
    }

    private static (string, string) Pair(string word) => word.Split('/') switch
    {
        [{ Length: > 0 } type, { Length: > 0 } name] when type.Split(',').Distinct().Count() == 1 => (type, name),
        [_, _] => throw new CommandException("arguments in resource/name form must have a single resource and name"),
        _ => throw new CommandException("arguments in resource/name form may not have more than one slash"),
    };
}
