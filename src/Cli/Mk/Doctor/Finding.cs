namespace MiniKube.Cli.Mk.Doctor;

public enum Severity
{
    /// <summary>Something does not work now.</summary>
    Error,

    /// <summary>Something will fail, or be lost, when the next thing goes wrong.</summary>
    Warning,

    /// <summary>It depends on the workload whether this is a risk.</summary>
    Note,
}

/// <param name="Title">What is wrong, with its numbers.</param>
/// <param name="Why">What follows from it.</param>
/// <param name="Fix">The command that fixes it, or what to change.</param>
public sealed record Finding(Severity Severity, string Title, string Why, string Fix)
{
    /// <summary>How many findings this one stands for in the metrics.</summary>
    public int Count { get; init; } = 1;

    /// <summary>Whether the fixes of all later <see cref="Check.Layer"/>s are wrong or cannot work until this is fixed.</summary>
    internal bool IsBlocking { get; init; }

    /// <summary>Whether another finding has to be fixed first. It is then listed last, and without its fix.</summary>
    internal bool IsSymptom { get; init; }
}

/// <summary>What a check is about. Each layer needs the earlier ones.</summary>
internal enum Layer
{
    Machine,
    Membership,
    Files,
    Processes,
    Objects,
}

/// <summary>A question that the doctor asks.</summary>
/// <param name="Name">What is as it should be if there are no findings.</param>
/// <param name="Alert">The rule in <c>deploy/alerts/rules.yaml</c> that asks the same.</param>
/// <param name="Find">A pure function.</param>
/// <param name="IsPossible">Whether the facts that it needs are known; null if they always are.</param>
public sealed record Check(string Name, string Alert, Func<Facts, IEnumerable<Finding>> Find, Func<Facts, bool>? IsPossible = null)
{
    /// <summary>Whether the question makes sense for this kind of cluster; null if it always does. Otherwise it is not shown.</summary>
    public Func<Facts, bool>? Applies { get; init; }

    internal Layer Layer { get; init; }

    /// <summary>Whether it looks at effects, whatever their cause. Its findings end the report.</summary>
    internal bool IsUnexplained { get; init; }

    /// <summary>Which part could not be checked; null if all was. Asked if there are no findings, and then the check has not passed.
    /// </summary>
    internal Func<Facts, string?>? FindGap { get; init; }
}

public sealed record CheckResult(Check Check, bool WasPossible, IReadOnlyList<Finding> Findings)
{
    /// <summary>Why it was not possible, if only a part was left out.</summary>
    internal string? Gap { get; init; }
}
