namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>Leases for objects that expire by themselves. Objects written within a minute of each other share one, so that many events do
/// not need many leases. An object lives at least for its time to live and at most a minute longer. As in Kubernetes, a time to
/// live below 20 minutes has a twentieth of it instead of the minute.</summary>
public sealed class LeasePool(StoreClient client, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan MaxReuse = TimeSpan.FromMinutes(1);
    private const int MaxObjects = 1000;

    /// <summary>The objects of a lease are deleted in one revision, which watchers have to hold in memory as a whole.</summary>
    private const int MaxBytes = 8 << 20;

    private readonly SemaphoreSlim _gate = new(1, 1);
    private long _lease;
    private TimeSpan _granted;
    private long _since;
    private int _used;
    private int _bytes;

    /// <summary>A lease that expires no earlier than <paramref name="ttl"/> from now.</summary>
    public async Task<long> TakeAsync(TimeSpan ttl, int bytes, CancellationToken cancellationToken)
    {
        TimeSpan reuse = ttl / 20 < MaxReuse ? ttl / 20 : MaxReuse;
        await _gate.WaitAsync(cancellationToken);
        try
        {
            if (_lease == 0 || ttl != _granted || _used >= MaxObjects || _bytes >= MaxBytes || time.GetElapsedTime(_since) >= reuse)
            {
                _lease = await client.GrantLeaseAsync(TimeSpan.FromSeconds(Math.Ceiling((ttl + reuse).TotalSeconds)), cancellationToken);
                (_granted, _since, _used, _bytes) = (ttl, time.GetTimestamp(), 0, 0);
            }
            _used++;
            _bytes += bytes;
            return _lease;
        }
        finally
        {
            _gate.Release();
        }
    }

    public void Dispose() => _gate.Dispose();
}
