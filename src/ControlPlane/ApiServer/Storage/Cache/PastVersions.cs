using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Versions of objects that the cache no longer has, as long as a request uses them. Requests for the same version share it, and only
/// a few are read from the store at a time. So the memory that they take depends on the store's history, and not on the number of
/// requests.</summary>
#pragma warning disable CA1001 // the semaphore's wait handle is never used, so there is nothing to dispose of
internal sealed class PastVersions
#pragma warning restore CA1001
{
    private const int Readers = 8;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _readers = new(Readers);
    private readonly Dictionary<(string Key, long Version), WeakReference<StoredObject>> _known = [];
    private int _nextSweep = 1000;

    /// <param name="read">Reads the version from the store; null if it cannot be decoded.</param>
    public async Task<StoredObject?> GetAsync(string key, long version, Func<CancellationToken, Task<StoredObject?>> read,
        CancellationToken cancellationToken)
    {
        if (Find(key, version) is { } known)
            return known;
        await _readers.WaitAsync(cancellationToken);
        try
        {
            if (Find(key, version) is { } meanwhile)
                return meanwhile;
            StoredObject? found = await read(cancellationToken);
            if (found is not null)
                Add(key, version, found);
            return found;
        }
        finally
        {
            _readers.Release();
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
