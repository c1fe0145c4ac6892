namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>Settings of a log.</summary>
public sealed record WalOptions
{
    /// <summary>
    /// Size of a segment in bytes. Segments are filled with zeros before they are used, so that syncs do not have to write file system
    /// metadata.
    /// </summary>
    public int SegmentBytes { get; init; } = 64 << 20;

    /// <summary>The minimum size of the first segment, even on a nearly full disk. The initial state must fit into it.</summary>
    public int FirstSegmentBytes { get; init; } = 8 << 20;

    /// <summary>Whether the first segment has only its minimum size, so that a new member starts sooner.</summary>
    public bool StartsSmall { get; init; }

    /// <summary>Receives the duration of every sync.</summary>
    public Action<TimeSpan>? Synced { get; init; }

    /// <summary>The clock that measures syncs.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Where the next segment is prepared.</summary>
    public TaskScheduler Background { get; init; } = TaskScheduler.Default;
}

/// <summary>The owner of a log, verified at every start.</summary>
public sealed record WalOwner(ulong ClusterId, ulong MemberId);
