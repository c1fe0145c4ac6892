using System.IO.Enumeration;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Planning;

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
/// <param name="Fault">Without its point. Null for a rewind, because that needs a resource version of the run.</param>
/// <param name="Resource">The watched resource that the fault is about.</param>
internal sealed record Trial(string Name, Point Point, Handling Handling, Fault? Fault, string? Resource = null)
{
    /// <summary>Whether another trial has the same effect. It then runs only if it is asked for by name.</summary>
    public bool IsRedundant { get; init; }

    /// <summary>An earlier point, after which the request to hit is the next one that matches. If it is null, matching writes are counted,
    /// or the first matching read is hit.</summary>
    public Point? After { get; init; }

    /// <summary>The index of the scenario's pause through which the fault lasts, or null.</summary>
    public int? Spans { get; init; }

    /// <summary>Whether the operator sees only the second of two edits of an object.</summary>
    public bool MissesEdit { get; init; }

    /// <summary>The index of the pause at which an earlier run with this fault was wrong, although its end was right. Otherwise null.
    /// </summary>
    public int? WrongAt { get; init; }

    /// <summary>The name without the digest of the write.</summary>
    public string ShortName => Name.Split(" (")[0];

    /// <summary>The name without what depends on timing. Like writes to one object share it.</summary>
    public string Family => Name.Replace(Point.ToString(), (Point with { Number = 1 }).ToString(), StringComparison.Ordinal);

    /// <summary>The name without the names of objects. A fault of watches also loses its point, because a bug that it shows at one point
    /// shows at its neighbours by chance.</summary>
    public string Kind => Resource is not null && !MissesEdit
        ? Name.Split(" from ")[0]
        : Name.Replace(Point.ToString(), Point.WithoutNames, StringComparison.Ordinal);

    /// <summary>Finds this trial in another search, in which its write may have another number.</summary>
    public string Key => FormattableString.Invariant($"{Family} {Point.Content} {Point.Ordinal}");

    public Trial ByNumber() => this with { Point = Point.ByNumber(), After = After?.ByNumber() };

    public bool Matches(string pattern) => HasContentOf(pattern)
        || Array.Exists([Name, ShortName], name => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    /// <summary>Whether a name from another search means this trial, although the write had another number there.</summary>
    public bool HasContentOf(string name) =>
        name.EndsWith($" ({Point.Content})", StringComparison.Ordinal) && name.Split(" #")[0] == Name.Split(" #")[0];

    public bool HasRefused(JournalEntry write) =>
        (Fault?.Kind, write.Reason) is ("unavailable", "ServiceUnavailable") or ("conflict", "Conflict");

    /// <summary>The write that the fault has hit, or at which it began.</summary>
    public JournalEntry? HitIn(List<JournalEntry> writes) =>
        writes.Find(write => Point.IsAttempt(write) && HasRefused(write)) ?? Point.In(writes);

    /// <summary>Whether the fault has refused a request that changed nothing when it was sent again.</summary>
    public bool HasMissed(List<JournalEntry> writes) => Handling == Handling.None
        && writes.Where(Point.IsAttempt).SkipWhile(write => !HasRefused(write)).FirstOrDefault(write => write.Reason is null)
            is { Changed: false };

    /// <summary>The fault as the host takes it. It may name a resource that the operator has yet to define.</summary>
    public FaultSpec ToSpec(string user)
    {
        var hitsWrite = !Point.IsStep && Resource is null;
        var trigger = After ?? (Point.IsRead ? null : Point);
        var fault = hitsWrite ? Point.IsHitBy(Fault!) : Fault!;
        return (trigger?.Starts(fault) ?? fault).Spec with
        {
            User = user,
            AllowUnserved = true,
            AtContent = trigger?.Content,
            Content = hitsWrite ? Point.Content : null,
        };
    }
}
