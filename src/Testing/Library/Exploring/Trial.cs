using System.IO.Enumeration;

namespace MiniKube.Testing.Exploring;

/// <summary>A write of the operator or the scenario, described so that another run can recognize it.</summary>
/// <param name="Name">A final <c>*</c> stands for any text. Null if the name differs between runs; so is the namespace.</param>
internal sealed record Point(string User, bool IsStep, string Verb, string Resource, string Subresource, string? Namespace, string? Name)
{
    /// <summary>Which of the matching writes it is, counted from 1.</summary>
    public int Ordinal { get; init; } = 1;

    public bool Matches(Write write) => write.Changed && IsAttempt(write);

    /// <summary>Whether the request is like this write, whatever its result.</summary>
    public bool IsAttempt(Write write) =>
        (write.User, write.Verb, write.Resource, write.Subresource) == (User, Verb, Resource, Subresource)
        && (Namespace is null || Namespace == write.Namespace)
        && (Name is null || write.Name.Length == 0
            || (Name.EndsWith('*') ? write.Name.StartsWith(Name[..^1], StringComparison.Ordinal) : write.Name == Name));

    /// <summary>Makes a fault start at this write.</summary>
    public Fault Starts(Fault fault) => fault
        .AtWrite(Ordinal, Verb, $"{Resource}/{Subresource}", OrAny(Name), OrAny(Namespace), IsStep ? User : null).CountingOnlyChanges();

    /// <summary>Makes a fault hit this write and no other.</summary>
    /// <param name="after">An earlier point, after which this write is the next one that matches. Null to count the matching writes.</param>
    public Fault IsHitBy(Fault fault, Point? after = null) =>
        (after ?? this).Starts(fault.On($"{Resource}/{Subresource}", OrAny(Name), OrAny(Namespace)).ForVerbs(Verb));

    public override string ToString() => $"{(IsStep ? "the scenario's " : "")}{Verb} {$"{Resource}/{Subresource}".TrimEnd('/')} "
        + $"{Namespace ?? "*"}/{Name ?? "*"}".Trim('/') + (Ordinal > 1 ? FormattableString.Invariant($" #{Ordinal}") : "");

    private static string? OrAny(string? selector) => selector is "" ? null : selector;
}

/// <summary>What a run has to do about its fault. Faults that are easier to understand come first, and give a finding its title.
/// </summary>
internal enum Handling
{
    /// <summary>Stop the operator when it is cut off, and start it when the cluster is at rest.</summary>
    RestartAtRest,

    /// <summary>Restart the operator as soon as it is cut off.</summary>
    Restart,

    /// <summary>Release the fault when the cluster is at rest.</summary>
    Release,

    /// <summary>The fault hits one request. The operator gets time to try again.</summary>
    None,

    /// <summary>Release it, and wait until the operator watches again.</summary>
    ReleaseAndRelist,

    /// <summary>After the scenario, restart the operator with the state of the resource from before the point.</summary>
    Rewind,
}

/// <summary>One run with a fault.</summary>
/// <param name="Fault">Null for a rewind, because that needs a resource version of the run.</param>
/// <param name="Resource">The watched resource that the fault is about.</param>
internal sealed record Trial(string Name, Point Point, Handling Handling, Fault? Fault, string? Resource = null)
{
    /// <summary>Whether another trial has the same effect. It then runs only if it is asked for by name.</summary>
    public bool IsRedundant { get; init; }

    public bool Matches(string pattern) => FileSystemName.MatchesSimpleExpression(pattern, Name, ignoreCase: false);
}
