using System.Collections.Concurrent;
using System.Globalization;
using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Host.Serving;

/// <summary>A running cluster, and its log.</summary>
internal sealed record ServedCluster(string Id, HostedCluster Cluster, ClusterLog Log);

/// <summary>The clusters of a host. Each has a folder of its own, which is deleted with it.</summary>
internal sealed class ServedClusters(string folder) : IAsyncDisposable
{
    private const int MaxPortAttempts = 5;

    private readonly ConcurrentDictionary<string, ServedCluster> _running = new(StringComparer.Ordinal);

    /// <summary>A start mostly computes. With more at once, all would be late instead of the last.</summary>
    private readonly SemaphoreSlim _starts = new(Environment.ProcessorCount + 1);
    private int _lastId;

    public ServedCluster? Find(string id) => _running.GetValueOrDefault(id);

    public async Task<ServedCluster> StartAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        await _starts.WaitAsync(cancellationToken);
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    return await StartOnceAsync(settings with { IsTemporary = true }, cancellationToken);
                }
                catch (Exception e) when (attempt < MaxPortAttempts && ClusterPorts.IsInUse(e))
                {
                    // Another program took a port first.
                }
            }
        }
        finally
        {
            _starts.Release();
        }
    }

    /// <summary>Does nothing if there is no such cluster. Throws if one of its components had failed.</summary>
    public async Task StopAsync(string id)
    {
        if (!_running.TryRemove(id, out var served)) return;
        try
        {
            await served.Cluster.StopAsync();
        }
        finally
        {
            await served.Cluster.DisposeAsync();
            HostFolder.Delete(served.Cluster.Paths.Root);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.Keys.Select(StopAsync)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _starts.Dispose();
    }

    private async Task<ServedCluster> StartOnceAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastId).ToString(CultureInfo.InvariantCulture);
        var (paths, log) = (new ClusterPaths(Path.Combine(folder, id)), new ClusterLog());
        try
        {
            var cluster = await HostedCluster.StartAsync(settings, paths, ClusterPorts.Free(), log, cancellationToken);
            return _running[id] = new ServedCluster(id, cluster, log);
        }
        catch
        {
            HostFolder.Delete(paths.Root);
            throw;
        }
    }
}
