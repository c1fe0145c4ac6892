namespace MiniKube.Machinery.Histories.Objects;

/// <summary>What an operation does to an object, and what it answers.</summary>
/// <param name="Code">The HTTP status.</param>
/// <param name="After">The object afterwards; null when there is none.</param>
/// <param name="Shown">The object in the answer; null when the answer has none.</param>
public sealed record Outcome(int Code, ObjectState? After, ObjectState? Shown);

/// <summary>The operation happens only to the object with this UID, at this resourceVersion; null does not ask.</summary>
public sealed record Precondition(string? Uid, long? Revision);

/// <summary>What an API server answered. Members that the answer does not tell are null.</summary>
public sealed record ObjectAnswer(int Code, ObjectState? Object, string? Uid, long? Revision);

/// <summary>One operation of a client on one object, as the client saw it. Without an answer the outcome is unknown.</summary>
public sealed record ObjectOperation
{
    public required string Client { get; init; }

    /// <summary>The API server that was asked, for messages.</summary>
    public string Server { get; init; } = "";

    public required string Key { get; init; }

    /// <summary>The request in a few words, for messages.</summary>
    public required string What { get; init; }

    /// <summary>What it does to the object that is there, or to none.</summary>
    public required Func<ObjectState?, Outcome> Rule { get; init; }

    public Precondition? Precondition { get; init; }

    /// <summary>It answers as if, and changes nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Moment of the call.</summary>
    public long Called { get; init; }

    /// <summary>Moment of the answer; null when there was none that tells the outcome.</summary>
    public long? Returned { get; init; }

    public ObjectAnswer? Answer { get; init; }

    public override string ToString()
    {
        var condition = Precondition is { } p ? $" if {p.Uid}@{p.Revision}" : "";
        var answer = Answer is { } a ? $"{a.Code} {a.Object?.ToString() ?? "no object"} {a.Uid}@{a.Revision}" : "unknown";
        return $"[{Called / 1000}…{(Returned is { } r ? $"{r / 1000}" : "?")}] {Client}@{Server} {What} {Key}{condition}{(IsDryRun ? " dry run" : "")} -> {answer}";
    }
}
