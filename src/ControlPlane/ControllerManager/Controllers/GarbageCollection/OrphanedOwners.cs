using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>Remembers the owners that were recently deleted with orphaning. This protects dependents that <see cref="StoredDependents"/>
/// cannot find, such as those of an unavailable aggregated API server. Safe for concurrent use.</summary>
public sealed class OrphanedOwners(TimeProvider time)
{
    public const int Size = 10_000;
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);
    private readonly Lock _gate = new();
    private readonly Dictionary<OwnerIdentity, long> _addedAt = [];

    public bool Contains(OwnerReference reference, string ns)
    {
        lock (_gate) return IsRecent(OwnerIdentity.Of(reference, ns)) || IsRecent(OwnerIdentity.Of(reference, ""));
    }

    public void Add(PartialObject owner)
    {
        lock (_gate)
        {
            _addedAt[KeyOf(OwnerIdentity.Of(owner))] = time.GetTimestamp();
            if (_addedAt.Count > Size) _addedAt.Remove(_addedAt.MinBy(entry => entry.Value).Key);
        }
    }

    /// <summary>Removes an observed object that is not being deleted: restoring the store brings back owners with their uids.</summary>
    public void Forget(PartialObject now)
    {
        if (now.IsBeingDeleted) return;
        lock (_gate) _addedAt.Remove(KeyOf(OwnerIdentity.Of(now)));
    }

    private bool IsRecent(OwnerIdentity owner) => _addedAt.TryGetValue(KeyOf(owner), out var at) && time.GetElapsedTime(at) < Retention;

    /// <summary>A reference may have the kind in lower case.</summary>
    private static OwnerIdentity KeyOf(OwnerIdentity owner) => owner with { Kind = owner.Kind.ToLowerInvariant() };
}
