using System.Collections.Immutable;
using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Cache;

/// <summary>The latest claims, volumes and classes. Safe for concurrent use.</summary>
public sealed class StorageCache
{
    private StorageSnapshot _latest = StorageSnapshot.Empty;

    public StorageSnapshot Latest => Volatile.Read(ref _latest);

    public void Update(Func<StorageSnapshot, StorageSnapshot> change) => ImmutableInterlocked.Update(ref _latest, change);
}
