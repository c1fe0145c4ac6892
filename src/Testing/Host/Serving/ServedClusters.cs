using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using MiniKube.Machinery.Cluster;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Serving;

/// <summary>A running cluster, and its log.</summary>
internal sealed record ServedCluster(string Id, HostedCluster Cluster, ClusterLog Log);

/// <summary>The clusters of a host. Each has a folder of its own, which is deleted with it.</summary>
internal sealed class ServedClusters : IAsyncDisposable
{
    private const int MaxPortAttempts = 5, LogLinesInErrors = 20;

    private static readonly TimeSpan StartLimitForNode = TimeSpan.FromMilliseconds(200);

    private static readonly int MaxStarts = Environment.ProcessorCount + 1;

    private readonly ConcurrentDictionary<string, ServedCluster> _running = new(StringComparer.Ordinal);

    /// <summary>A start mostly computes. With more at once, all would be late instead of the last.</summary>
    private readonly SemaphoreSlim _starts = new(MaxStarts);
    private readonly StandardObjectsCopy _standardObjects = new();
    private readonly CredentialPool _credentials = new();
    private readonly SharedSchemas _schemas = new();
    private readonly SpareCluster<ServedCluster> _spare;
    private readonly string _folder;
    private int _lastId;

    public ServedClusters(string folder) => (_folder, _spare) = (folder, new(served => StopAsync(served.Id)));

    /// <summary>A flag can keep a cluster from ever being ready. The limit is far above a start on an overloaded machine.</summary>
    public TimeSpan StartLimit { get; init; } = TimeSpan.FromMinutes(3);

    public ServedCluster? Find(string id) => _running.GetValueOrDefault(id);

    public async Task<ServedCluster> StartAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        var kind = JsonSerializer.Serialize(settings, ClusterParts.Json.Of<ClusterSettings>());
        settings = settings with
        {
            IsTemporary = true,
            StandardObjects = settings.ApiServerFlags.Count == 0 ? _standardObjects : null,
            Credentials = settings.IsCopy ? _credentials : null,
            Schemas = _schemas,
        };
        // A flag may name a file, which the test can change before it starts the next cluster.
        var served = settings is { ApiServerFlags: [], SchedulerFlags: [], ControllerManagerFlags: [] }
            ? await _spare.TakeAsync(kind, stop => StartInTurnAsync(settings, stop), cancellationToken)
            : await StartInTurnAsync(settings, cancellationToken);
        if (cancellationToken.IsCancellationRequested) await StopAsync(served.Id);
        cancellationToken.ThrowIfCancellationRequested();
        return served;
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
            _credentials.Release(served.Cluster.Paths);
            HostFolder.Delete(served.Cluster.Paths.Root);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _spare.DisposeAsync();
        for (var turn = 0; turn < MaxStarts; turn++) await _starts.WaitAsync(); // starts that are giving up still use their folders
        await Task.WhenAll(_running.Keys.Select(StopAsync)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _starts.Dispose();
    }

    private async Task<ServedCluster> StartInTurnAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        await _starts.WaitAsync(cancellationToken);
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    return await StartOnceAsync(settings, cancellationToken);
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

    private async Task<ServedCluster> StartOnceAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastId).ToString(CultureInfo.InvariantCulture);
        var (paths, log) = (new ClusterPaths(Path.Combine(_folder, id)), new ClusterLog());
        var limit = StartLimit + (StartLimitForNode * Math.Clamp(settings.Nodes, 0, SimulatorOptions.MaxNodes));
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        try
        {
            var cluster = await HostedCluster.StartAsync(settings, paths, ClusterPorts.Free(), log, deadline.Token);
            return _running[id] = new ServedCluster(id, cluster, log);
        }
        catch (Exception e)
        {
            _credentials.Release(paths);
            HostFolder.Delete(paths.Root);
            if (!deadline.IsCancellationRequested || cancellationToken.IsCancellationRequested) throw;
            throw new TimeoutException(string.Create(CultureInfo.InvariantCulture,
                $"The cluster is not ready after {limit.TotalSeconds:0} s. The end of its log:\n")
                + string.Join('\n', log.Lines().TakeLast(LogLinesInErrors)), e);
        }
    }
}
