using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Versions of objects that the cache no longer has, as long as a request uses them. Requests for the same version share it, and only
/// a few are read from the store at a time. So the memory that they take depends on the store's history, and not on the number of
/// requests.</summary>
internal sealed class PastVersions
{
    private static readonly Limit Readers = new("reads-of-past-versions", 8, "reads")
    {
        Rule = "The earlier versions of objects of one kind that are read from the store at the same time, for lists at a "
            + "past revision. The others wait.",
        InKubernetes = "No limit.",
    };

    private readonly Lock _gate = new();
    private readonly KeyedConcurrency _readers = new(Readers);
    private readonly Dictionary<(string Key, long Version), WeakReference<StoredObject>> _known = [];
    private int _nextSweep = 1000;

    /// <param name="read">Reads the version from the store; null if it cannot be decoded.</param>
    public async Task<StoredObject?> GetAsync(string key, long version, Func<CancellationToken, Task<StoredObject?>> read,
        CancellationToken cancellationToken)
    {
        if (Find(key, version) is { } known)
            return known;
        using (await _readers.EnterAsync("", cancellationToken))
        {
            if (Find(key, version) is { } meanwhile)
                return meanwhile;
            StoredObject? found = await read(cancellationToken);
            if (found is not null)
                Add(key, version, found);
            return found;
        }
    }

    private StoredObject? Find(string key, long version)
    {
        lock (_gate)
            return _known.TryGetValue((key, version), out var known) && known.TryGetTarget(out StoredObject? found) ? found : null;
    }

    private void Add(string key, long version, StoredObject found)
    {
        lock (_gate)
        {
            _known[(key, version)] = new WeakReference<StoredObject>(found);
            if (_known.Count < _nextSweep)
                return;
            foreach (var (unused, _) in _known.Where(k => !k.Value.TryGetTarget(out _)).ToList())
                _known.Remove(unused);
            _nextSweep = Math.Max(1000, 2 * _known.Count);
        }
    }
}
