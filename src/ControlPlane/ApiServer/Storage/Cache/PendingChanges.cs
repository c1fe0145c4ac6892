using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>The changes that arrive while a cache is being loaded. Only the latest for each key is kept, so their values take no more
/// memory than the cache will.</summary>
internal sealed class PendingChanges
{
    private readonly Dictionary<string, Event> _last = new(StringComparer.Ordinal);

    /// <summary>All changes after this revision have been kept, so watches can resume from it.</summary>
    public long CompleteAfter { get; private set; }

    public IEnumerable<Event> InOrder => _last.Values.OrderBy(c => c.Kv.ModRevision);

    public void Add(IEnumerable<Event> changes)
    {
        foreach (Event change in changes)
        {
            string key = change.Kv.Key.ToStringUtf8();
            if (!_last.TryAdd(key, change))
                (_last[key], CompleteAfter) = (change, change.Kv.ModRevision);
        }
    }
}
