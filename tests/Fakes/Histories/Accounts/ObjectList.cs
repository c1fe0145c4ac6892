using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Fakes.Histories.Accounts;

/// <summary>An object in a list, and the revision it was last changed at.</summary>
public sealed record ListedObject(ObjectState Object, long Revision)
{
    public override string ToString() => $"{Object}@{Revision}";
}

/// <summary>A collection as a client was shown it, all pages together.</summary>
public sealed record ObjectList
{
    /// <summary>Who asked whom for what, for messages.</summary>
    public required string What { get; init; }

    /// <summary>Of the list itself: it shows the state at this revision.</summary>
    public required long Revision { get; init; }

    public required IReadOnlyDictionary<string, ListedObject> Items { get; init; }

    /// <summary>Lowest revision that the request allows.</summary>
    public long AtLeast { get; init; }

    /// <summary>The only revision that the request allows; null when newer ones do.</summary>
    public long? Exactly { get; init; }

    /// <summary>It must show all that had been answered before the call.</summary>
    public bool IsConsistent { get; init; }

    public long Called { get; init; }

    public long Returned { get; init; }
}

/// <summary>One object, or its absence (null), as a read showed it that may be old but not older than a revision.</summary>
public sealed record OldRead(string What, string Key, ListedObject? Shown, long AtLeast);
