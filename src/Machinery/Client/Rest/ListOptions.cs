namespace MiniKube.Machinery.Client.Rest;

/// <summary>Selects what to list or watch, and from which resourceVersion.</summary>
public sealed record ListOptions
{
    public string? LabelSelector { get; init; }

    public string? FieldSelector { get; init; }

    /// <summary>Asks for a part of the fields, such as <c>network</c> for pods. Kubernetes' own API server sends all.</summary>
    public string? Projection { get; init; }

    /// <summary>Asks for metadata as it is stored, without waiting for a conversion webhook. Kubernetes ignores it.</summary>
    public bool SkipConversion { get; init; }

    public string? ResourceVersion { get; init; }

    /// <summary><c>Exact</c> or <c>NotOlderThan</c>; only for lists.</summary>
    public string? ResourceVersionMatch { get; init; }

    /// <summary>The page size. Null or 0 returns everything.</summary>
    public int? Limit { get; init; }

    /// <summary>The token of the previous page.</summary>
    public string? Continue { get; init; }

    /// <summary>After how long the server ends a watch.</summary>
    public int? TimeoutSeconds { get; init; }

    public bool AllowWatchBookmarks { get; init; }
}

/// <summary>A list, or one page of it.</summary>
/// <param name="ResourceVersion">The version to start a watch from.</param>
/// <param name="Continue">The token of the next page, or null at the end.</param>
public sealed record ListResult<T>(IReadOnlyList<T> Items, string ResourceVersion, string? Continue)
{
    /// <summary>Objects that exist but cannot be decoded.</summary>
    public IReadOnlyList<UnreadableObject> Unreadable { get; init; } = [];
}

public enum WatchEventType
{
    Added,
    Modified,
    Deleted,
    Bookmark,
}

/// <param name="Object">The object after the change, or its last state if it was deleted. A bookmark has a metadata.resourceVersion
/// only.</param>
public readonly record struct WatchEvent<T>(WatchEventType Type, T Object)
{
    /// <summary>The object cannot be decoded. It has a name, namespace, uid and resourceVersion only.</summary>
    public bool IsUnreadable { get; init; }
}

/// <summary>The patch formats.</summary>
public enum PatchKind
{
    Json,
    Merge,
    StrategicMerge,
    Apply,
}

/// <summary>The query parameters of a write.</summary>
public sealed record WriteOptions
{
    public string? FieldManager { get; init; }

    /// <summary>For apply: take ownership of fields that another manager owns.</summary>
    public bool Force { get; init; }

    public bool DryRun { get; init; }

    /// <summary><c>Strict</c>, <c>Warn</c> or <c>Ignore</c>.</summary>
    public string? FieldValidation { get; init; }
}
