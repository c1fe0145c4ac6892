using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>The watchers of a kind. As in Kubernetes, those that select one value of a field are found by that value, so a change of a
/// pod is offered to its own node instead of all nodes. Not thread-safe: guarded by its cache.</summary>
internal sealed class WatcherSet
{
    private readonly List<CacheWatcher> _others = [];
    private readonly Dictionary<int, Dictionary<string, List<CacheWatcher>>> _byField = [];

    public int Count { get; private set; }

    public IEnumerable<CacheWatcher> All => _others.Concat(_byField.Values.SelectMany(byValue => byValue.Values).SelectMany(list => list));

    public void Add(CacheWatcher watcher)
    {
        List<CacheWatcher>? list = _others;
        if (watcher.Filter.Required is var (field, value))
        {
            if (!_byField.TryGetValue(field, out var byValue))
                _byField[field] = byValue = new(StringComparer.Ordinal);
            if (!byValue.TryGetValue(value, out list))
                byValue[value] = list = [];
        }
        list.Add(watcher);
        Count++;
    }

    public bool Contains(CacheWatcher watcher) => ListOf(watcher)?.Contains(watcher) == true;

    public void Remove(CacheWatcher watcher)
    {
        if (ListOf(watcher) is not { } list || !list.Remove(watcher))
            return;
        Count--;
        if (list.Count == 0 && watcher.Filter.Required is var (field, value) && _byField[field].Remove(value) && _byField[field].Count == 0)
            _byField.Remove(field);
    }

    public void Clear()
    {
        _others.Clear();
        _byField.Clear();
        Count = 0;
    }

    /// <summary>Offers the changes of one revision to each watcher that they may affect, once.</summary>
    /// <returns>The watchers that have ended, or null.</returns>
    public List<CacheWatcher>? Offer(List<CachedEvent> changes)
    {
        List<CacheWatcher>? ended = null;
        OfferTo(_others);
        foreach (var (field, byValue) in _byField)
        {
            foreach (string value in ValuesOf(changes, field))
                if (byValue.TryGetValue(value, out List<CacheWatcher>? list))
                    OfferTo(list);
        }
        return ended;

        void OfferTo(List<CacheWatcher> watchers)
        {
            foreach (CacheWatcher watcher in watchers)
                if (!watcher.Offer(changes))
                    (ended ??= []).Add(watcher);
        }
    }

    private static HashSet<string> ValuesOf(List<CachedEvent> changes, int field)
    {
        var values = new HashSet<string>(StringComparer.Ordinal);
        foreach (CachedEvent change in changes)
        {
            values.Add(ObjectFilter.ValueOf(change.Object, field));
            if (change.Previous is StoredObject previous)
                values.Add(ObjectFilter.ValueOf(previous, field));
        }
        return values;
    }

    private List<CacheWatcher>? ListOf(CacheWatcher watcher) =>
        watcher.Filter.Required is var (field, value) ? _byField.GetValueOrDefault(field)?.GetValueOrDefault(value) : _others;
}
