using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>The size of the store's database, which is read only while somebody reads metrics.</summary>
public sealed class StoreSizeMetric(Func<CancellationToken, Task<StoreSize>> read, MetricRegistry metrics, TimeProvider time)
{
    /// <summary>Kubernetes numbers its stores, and this server has one.</summary>
    private const string Cluster = "etcd-0";

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(200);

    private readonly Gauge _size = metrics.Gauge("apiserver_storage_size_bytes", "The size of the store's database.", "storage_cluster_id");
    private readonly Lock _gate = new();
    private long? _asked;

    /// <summary>Waits only briefly and never throws, because the other metrics matter most when the store does not answer.</summary>
    public async Task RefreshAsync()
    {
        lock (_gate)
        {
            if (_asked is { } asked && time.GetElapsedTime(asked) < MaxAge)
                return;
            _asked = time.GetTimestamp();
        }
        await ReadAsync().WaitAsync(MaxWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReadAsync()
    {
        Task<StoreSize> reading = read(CancellationToken.None);
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (reading.IsCompletedSuccessfully)
            _size.With(Cluster).Set((await reading).FileSize);
        else
            _size.Remove(Cluster);
    }
}
