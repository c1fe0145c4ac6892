namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>The JSON and fields of an object, made by its first reader. Event windows and watch queues count the stored size, so an
/// outdated object that defaults have made much larger is kept only until the next garbage collection. Failures are not kept.</summary>
internal sealed class DeferredJson(int storedBytes, Func<(byte[] Json, string[] Fields)> read)
{
    private readonly Lock _gate = new();
    private Func<(byte[] Json, string[] Fields)>? _read = read;
    private volatile Content? _kept;
    private WeakReference<Content>? _grown;
    private volatile bool _isOutdated;

    public sealed record Content(byte[] Json, string[] Fields);

    public Content Value => _kept ?? Read();

    /// <summary>Does not wait for readers, because the feed calls it.</summary>
    public void MarkOutdated()
    {
        _isOutdated = true;
        ReleaseIfOutdated();
    }

    private Content Read()
    {
        lock (_gate)
        {
            Content? content = _kept;
            if (content is not null || (_grown is not null && _grown.TryGetTarget(out content)))
                return content;
            var (json, fields) = _read!();
            _kept = content = new Content(json, fields);
            if (StoredObject.HasGrownMuch(storedBytes, json.Length))
                _grown = new(content);
            else if (_grown is null)
                _read = null; // releases the stored value
            ReleaseIfOutdated();
            return content;
        }
    }

    private void ReleaseIfOutdated()
    {
        Interlocked.MemoryBarrier(); // if the feed and a reader race, one of them must see the write of the other
        if (_isOutdated && _grown is not null)
            _kept = null;
    }
}
