using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>The flags with which a verb selects its objects.</summary>
[Flags]
internal enum ChosenBy
{
    Files = 1,
    Labels = 2,
    Fields = 4,
    All = 8,
    AllNamespaces = 16,
    Anything = Files | Labels | Fields | All | AllNamespaces,
}

/// <summary>The arguments and flags that select the objects of a verb. <see cref="ChosenObjects"/> decides what they mean.</summary>
/// <param name="description">Of the arguments. Null for a verb that takes none.</param>
internal sealed class ObjectChoice(string? description, ChosenBy flags, string argumentName = "RESOURCE")
{
    private readonly Argument<string[]> _words = Words.Argument(argumentName, description ?? "");
    private readonly Option<string?> _labels = new("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
    private readonly Option<string?> _fields =
        new("--field-selector") { Description = "field selector to filter on, such as status.phase=Running" };
    private readonly Option<bool> _all = new("--all") { Description = "select all resources of the specified type" };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A") { Description = "select the objects across all namespaces" };
    private readonly Option<string[]> _files = new("--filename", "-f")
    {
        Description = "file, directory, pattern, URL, or - for standard input, that contains the resources",
        HelpName = "FILE",
    };
    private readonly Option<bool> _recursive = new("--recursive", "-R") { Description = "process the directory used in -f recursively" };

    /// <summary>Whether a type alone stands for all of its objects, without <c>--all</c>.</summary>
    public bool TypeMeansAll { get; init; }

    /// <summary>Whether <c>-R</c> is the default.</summary>
    public bool IsRecursive { get; init; }

    public Command AddTo(Command command)
    {
        if (description is not null) command.Arguments.Add(_words);
        if (IsRecursive) _recursive.DefaultValueFactory = _ => true;
        (ChosenBy Flag, Option Option)[] options =
        [
            (ChosenBy.Labels, _labels), (ChosenBy.Fields, _fields), (ChosenBy.All, _all), (ChosenBy.AllNamespaces, _everywhere),
            (ChosenBy.Files, _files), (ChosenBy.Files, _recursive),
        ];
        foreach (var (_, option) in options.Where(o => flags.HasFlag(o.Flag))) command.Options.Add(option);
        return command;
    }

    public bool HasAll(ParseResult arguments) => arguments.GetValue(_all);

    /// <summary>Whether the label selector has any text, even a blank one.</summary>
    public bool HasLabels(ParseResult arguments) => arguments.GetValue(_labels) is { Length: > 0 };

    public bool HasLabelFlag(ParseResult arguments) => arguments.GetResult(_labels) is not null;

    /// <summary>All arguments are in <see cref="ObjectQuery.Words"/>. A verb takes out those that say what to change.</summary>
    /// <exception cref="CommandException"><c>--all</c> is given with a selector.</exception>
    public ObjectQuery Query(ParseResult arguments)
    {
        RefuseAllWithSelector(arguments);
        return QueryOfSelectorOrAll(arguments);
    }

    /// <exception cref="CommandException"><c>--all</c> is given with a selector, even a blank one.</exception>
    public void RefuseAllWithSelector(ParseResult arguments)
    {
        if (HasAll(arguments) && Array.Find([_labels, _fields], o => arguments.GetValue(o) is { Length: > 0 }) is { } selector)
            throw new CommandException($"cannot set --all and {selector.Name} at the same time");
    }

    /// <summary>For the verbs that accept <c>--all</c> beside a selector, which then applies.</summary>
    public ObjectQuery QueryOfSelectorOrAll(ParseResult arguments) => new()
    {
        Words = description is null ? [] : arguments.GetValue(_words) ?? [],
        Files = arguments.GetValue(_files) ?? [],
        IsRecursive = arguments.GetValue(_recursive),
        Labels = arguments.GetValue(_labels) ?? "",
        Fields = arguments.GetValue(_fields) ?? "",
        TypeMeansAll = TypeMeansAll || HasAll(arguments),
        AllNamespaces = arguments.GetValue(_everywhere),
    };

    /// <summary>For a verb that takes only files.</summary>
    /// <exception cref="CommandException">None is given.</exception>
    public ObjectQuery QueryOfFiles(ParseResult arguments, bool validates) => Query(arguments) is { Files.Count: > 0 } query
        ? query with { ValidatesFiles = validates }
        : throw new CommandException("must specify one of -f and -k");

    /// <inheritdoc cref="ChosenObjects.ResolveAsync"/>
    public Task<ChosenObjects> ResolveAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken) =>
        ChosenObjects.ResolveAsync(session, Query(arguments), cancellationToken);

    /// <summary>Separates the words that name objects from the changes after them, such as <c>app=web</c>.</summary>
    /// <exception cref="CommandException">No object is named, or a word after a change is not one.</exception>
    public static (ObjectQuery Query, List<string> Changes) SplitChanges(ObjectQuery query, string noun, Func<string, bool> isChange)
    {
        List<string> named = [.. query.Words.TakeWhile(word => !isChange(word))];
        List<string> changes = [.. query.Words.Skip(named.Count)];
        if (changes.Find(word => !isChange(word)) is { } late)
            throw new CommandException($"all resources must be specified before {noun} changes: {late}");
        return named.Count > 0 || query.Files.Count > 0
            ? (query with { Words = named }, changes)
            : throw new CommandException("one or more resources must be specified as <resource> <name> or <resource>/<name>");
    }

    /// <summary>Whether a word is <c>KEY=VALUE</c> or <c>KEY-</c>.</summary>
    public static bool IsPair(string word) => word.IndexOf('=', StringComparison.Ordinal) > 0 || word is [_, .., '-'];
}
