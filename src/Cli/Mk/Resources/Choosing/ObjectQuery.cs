using MiniKube.Cli.Mk.Resources.History;

namespace MiniKube.Cli.Mk.Resources.Choosing;

/// <summary>What a command line says about its objects. An empty or blank selector counts as none.</summary>
internal sealed record ObjectQuery
{
    /// <summary><c>TYPE</c>, <c>TYPE NAME...</c> or <c>TYPE/NAME...</c>.</summary>
    public IReadOnlyList<string> Words { get; init; } = [];

    /// <summary>The values of <c>-f</c>.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    public bool IsRecursive { get; init; }

    /// <summary>Whether a document without a kind ends the reading of its file, as for <c>apply</c> and <c>create</c>.</summary>
    public bool ValidatesFiles { get; init; }

    public string Labels
    {
        get => field ?? "";
        init => (field, HasBlankLabels) = (value.Trim(), value.Length > 0 && string.IsNullOrWhiteSpace(value));
    }

    /// <summary>Whether the label selector has only spaces. It then chooses nothing, like an empty one.</summary>
    public bool HasBlankLabels { get; private init; }

    public string Fields { get => field ?? ""; init => field = value.Trim(); }

    /// <summary>Whether a type without a name or a selector stands for all of its objects: always for <c>get</c>, else with
    /// <c>--all</c>.</summary>
    public bool TypeMeansAll { get; init; }

    /// <summary>Whether <c>--all</c> was given to a verb that refuses it beside a name or a selector, as <c>delete</c> does.</summary>
    public bool ExcludesNames { get; init; }

    public bool AllNamespaces { get; init; }

    /// <summary>Whether <c>-A</c> overrides <c>-n</c>, as for the verbs that only show objects. For all others, the two contradict each
    /// other.</summary>
    public bool OverridesNamespace { get; init; }

    public string? Subresource { get => field is "" ? null : field; init; }

    /// <summary>Reads the objects as they were at this moment.</summary>
    public Moment? Moment { get; init; }

    public bool HasSelector => Labels.Length > 0 || Fields.Length > 0;

    /// <summary>For a verb whose words are only names: each one without a type gets this one.</summary>
    /// <exception cref="CommandException">A name is empty.</exception>
    public ObjectQuery OfType(string type) => Words.Contains("")
        ? throw new CommandException("resource name may not be empty")
        : this with { Words = [.. Words.Select(word => word.Contains('/', StringComparison.Ordinal) ? word : $"{type}/{word}")] };

    /// <exception cref="CommandException">Nothing is chosen, or the parts contradict each other; in kubectl's words.</exception>
    public void RequireUnambiguous(ResourceArguments named)
    {
        if (ExcludesNames && HasSelector) throw new CommandException("setting 'all' parameter but found a non empty selector. ");
        if ((Files.Count > 0 ? ProblemWithFiles(named) : ProblemWithWords(named)) is { } problem) throw new CommandException(problem);
    }

    private string? ProblemWithFiles(ResourceArguments named) =>
        named.Types.Count > 0 ? "when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well"
        : named.Pairs.Count > 0 ? "resource/name arguments cannot be provided when a path is specified"
        // Unlike kubectl, which ignores the selector and acts on every object of the files.
        : Fields.Length > 0 ? "mk cannot apply --field-selector to the objects of -f"
        : null;

    private string? ProblemWithWords(ResourceArguments named)
    {
        const string NoName = "resource(s) were provided, but no name was specified";
        if (HasSelector || ExcludesNames)
        {
            if (named.Names.Count > 0) return "name cannot be provided when a selector is specified";
            if (named.Pairs.Count > 0) return "selectors and the all flag cannot be used when passing resource/name arguments";
            if (named.Types.Count == 0) return "at least one resource must be specified to use a selector";
        }

        if (named.Names.Count > 0 || named.Pairs.Count > 0) return null;
        if (named.Types.Count == 0)
        {
            return "You must provide one or more resources by argument or filename.\nExample resource specifications include:\n"
                + "   '-f rsrc.yaml'\n   '--filename=rsrc.json'\n   '<resource> <name>'\n   '<resource>'";
        }

        // Unlike kubectl, counts a field selector of only commas as empty: servers read it as "everything".
        if (!TypeMeansAll && Labels.Length == 0 && Fields.Trim(',').Length == 0) return NoName;
        return Subresource is null ? null : "subresource cannot be used when bulk resources are specified";
    }
}
