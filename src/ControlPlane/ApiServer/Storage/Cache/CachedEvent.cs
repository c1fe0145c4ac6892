using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

public enum ChangeType
{
    Added,
    Modified,
    Deleted,
}

/// <summary>One change of one object, shared by every watcher of its kind. <c>Object</c> is the new state; on a delete the last state, at
/// the revision of the delete. <c>Previous</c> is the state before, null on an add.</summary>
public sealed class CachedEvent(ChangeType type, StoredObject obj, StoredObject? previous)
{
    private StoredObject? _left;

    public ChangeType Type { get; } = type;

    public StoredObject Object { get; } = obj;

    public StoredObject? Previous { get; } = previous;

    /// <summary>Whether labels and selectable fields are known to be unchanged. Equal ones usually share an instance.</summary>
    public bool KeepsSelection { get; } =
        previous is { IsDecoded: true } && obj.IsDecoded
        && ReferenceEquals(previous.Labels, obj.Labels) && ReferenceEquals(previous.Fields, obj.Fields);

    public long Revision => Object.ResourceVersion;

    /// <summary>The size of the larger of the two states.</summary>
    public long Size => Math.Max(Object.Footprint, Previous?.Footprint ?? 0);

    /// <summary>
    /// The deletion event for watchers whose selector the object no longer matches: the previous state at the revision of this event.
    /// </summary>
    public StoredObject Left => _left ??= ObjectCodec.AtRevision(Previous!, Revision);
}

/// <summary>An event for one watcher. A bookmark has no object.</summary>
/// <param name="Revision">Where the client can resume. For a deletion, it can be before the revision of the object.</param>
/// <param name="Change">Of a modification, for filters that need to convert both states.</param>
public readonly record struct WatchItem(WatchItemType Type, StoredObject? Object, long Revision, CachedEvent? Change = null);

public enum WatchItemType
{
    Added,
    Modified,
    Deleted,
    Bookmark,
}
