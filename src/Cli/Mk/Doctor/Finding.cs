using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>How a finding is shown. Only the <see cref="Verdict"/> assigns it.</summary>
public enum Severity
{
    /// <summary>A harm, or the cause of one.</summary>
    Error,

    /// <summary>Something will fail, or be lost, when the next thing goes wrong.</summary>
    Warning,

    /// <summary>It depends on the workload whether this is a risk.</summary>
    Note,
}

/// <summary>What a finding contributes to the verdict.</summary>
internal enum Role
{
    /// <summary>A user suffers from it now, or the cluster has lost its redundancy.</summary>
    Harm,

    /// <summary>It can explain a harm. While it explains none, it is a risk.</summary>
    Cause,

    /// <summary>It explains nothing, and is shown as a warning.</summary>
    Risk,

    /// <summary>It explains nothing, and is shown as a note.</summary>
    Remark,
}

/// <param name="Title">What is wrong, with its numbers.</param>
/// <param name="Why">What follows from it.</param>
/// <param name="Fix">The command that fixes it, or what to change.</param>
public sealed record Finding(string Title, string Why, string Fix)
{
    public Severity Severity { get; internal init; }

    /// <summary>How many findings this one stands for in the metrics.</summary>
    public int Count { get; init; } = 1;

    /// <summary>Null for that of its check.</summary>
    internal Role? Role { get; init; }

    /// <summary>Null for that of its check.</summary>
    internal Part? Part { get; init; }

    /// <summary>The nodes on which it was found; empty if it concerns the whole cluster.</summary>
    internal IReadOnlyList<string> Places { get; init; } = [];

    /// <summary>The pods that it is about; empty if it is not about single pods.</summary>
    internal IReadOnlyList<Pod> Pods { get; init; } = [];

    /// <summary>The connections that fail, if it is about those between its places.</summary>
    internal IReadOnlyList<BrokenPath> Paths { get; init; } = [];

    /// <summary>Whether another finding has to be fixed first. It is then shown without its fix.</summary>
    internal bool IsSymptom { get; init; }

    internal Finding At(params IEnumerable<string?> nodes) => this with { Places = [.. nodes.Select(node => node ?? "").Distinct()] };

    internal Finding Of(params IEnumerable<Pod> pods) => At(pods.Select(pod => pod.Spec?.NodeName)) with { Pods = [.. pods] };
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

    internal Role Role { get; init; }

    internal Part Part { get; init; } = Part.Upkeep;

    /// <summary>Which part could not be checked; null if all was. Asked if there are no findings, and then the check has not passed.
    /// </summary>
    internal Func<Facts, string?>? FindGap { get; init; }
}

public sealed record CheckResult(Check Check, bool WasPossible, IReadOnlyList<Finding> Findings)
{
    /// <summary>Why it was not possible, if only a part was left out.</summary>
    internal string? Gap { get; init; }
}
