using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Planning;

/// <summary>A write of the operator or the scenario, or a read of the operator, described so that another run can recognize it.
/// </summary>
/// <param name="Name">A final <c>*</c> stands for any text. Null if the name differs between runs; so is the namespace.</param>
internal sealed record Point(string User, bool IsStep, string Verb, string Resource, string Subresource, string? Namespace, string? Name)
{
    /// <summary>Which of such writes it was in the first run, whatever their content, counted from 1.</summary>
    public int Number { get; init; } = 1;

    /// <summary>The digest of what it writes, or null for any. How often a status is written before it has this content depends on timing.
    /// </summary>
    public string? Content { get; init; }

    /// <summary>Which of the writes with this content it is, counted from 1.</summary>
    public int Ordinal { get; init; } = 1;

    /// <summary>Whether it comes before the scenario.</summary>
    public bool IsOfStart { get; init; }

    public bool IsRead => Verb is "get" or "list";

    /// <summary>As in <c>update widgets.example.com/status</c>.</summary>
    public string WithoutNames => $"{(IsStep ? "the scenario's " : "")}{Verb} {$"{Resource}/{Subresource}".TrimEnd('/')}";

    /// <summary>The journal gives a Namespace its own name as its namespace, which a fault must not name.</summary>
    private string? Scope => Resource == "namespaces" ? null : OrAny(Namespace);

    public Point ByNumber() => this with { Content = null, Ordinal = Number };

    public bool Matches(JournalEntry write) => write.Changed && IsAttempt(write);

    public JournalEntry? In(IEnumerable<JournalEntry> writes) => writes.Where(Matches).ElementAtOrDefault(Ordinal - 1);

    /// <summary>Whether the request is like this write, whatever its result.</summary>
    public bool IsAttempt(JournalEntry write) =>
        (write.User, write.Verb, write.Resource, write.Subresource) == (User, Verb, Resource, Subresource)
        && (Content is null || Content == write.Content)
        && (Namespace is null || Namespace == write.Namespace)
        && (Name is null || write.Name.Length == 0
            || (Name.EndsWith('*') ? write.Name.StartsWith(Name[..^1], StringComparison.Ordinal) : write.Name == Name));

    /// <summary>Makes a fault start at this write.</summary>
    public Fault Starts(Fault fault) => fault
        .AtWrite(Ordinal, Verb, $"{Resource}/{Subresource}", OrAny(Name), Scope, IsStep ? User : null).CountingOnlyChanges();

    /// <summary>Makes a fault hit only writes like this one.</summary>
    public Fault IsHitBy(Fault fault) => fault.On($"{Resource}/{Subresource}", OrAny(Name), Scope).ForVerbs(Verb);

    public override string ToString() => $"{WithoutNames} {$"{Namespace ?? "*"}/{Name ?? "*"}".Trim('/')}".TrimEnd()
        + (Number > 1 ? FormattableString.Invariant($" #{Number}{(Content is null ? "" : $" ({Content})")}") : "");

    private static string? OrAny(string? selector) => selector is "" ? null : selector;
}
