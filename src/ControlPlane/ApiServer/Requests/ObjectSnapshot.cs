using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>All objects of one kind at one revision of the store. Immutable. A read whose result would lack an object that cannot be
/// decrypted throws <see cref="StatusException"/> 500.</summary>
/// <param name="Revision">The revision up to which the cache has received all changes; it rises even if this kind does not change.</param>
/// <param name="LastChange">The revision of the last change of this kind. Two snapshots with the same value have the same objects, so it
/// can be the key of derived state.</param>
/// <param name="Items">In the order of lists.</param>
public sealed record ObjectSnapshot(long Revision, long LastChange, SortedObjects Items)
{
    /// <summary>Like <see cref="Items"/>, but skips objects that cannot be decrypted instead of throwing.</summary>
    public SortedObjects Readable { get; } = Items;

    public SortedObjects Items => Within("", null);

    public UnreadableObjects Unreadable { get; init; } = UnreadableObjects.None;

    public StoredObject? Find(string ns, string name)
    {
        string key = StoredObject.KeyOf(ns, name);
        return Unreadable.Find(key) is { } value ? throw UnreadableObjects.Error(value) : Readable.Find(key);
    }

    public IEnumerable<StoredObject> InNamespace(string ns) => Within(ns, null).InNamespace(ns);

    /// <summary>At least the objects with this namespace (empty: any) and name (null: any).</summary>
    public SortedObjects Within(string ns, string? name)
    {
        Unreadable.RequireNone(ns, name);
        return Readable;
    }
}
