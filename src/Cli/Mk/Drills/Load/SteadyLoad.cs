using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>Clients that write, read, watch and use a Service all the time, and record how they are served. Their requests are never
/// cancelled, but each has a time limit.</summary>
public sealed class SteadyLoad : IAsyncDisposable
{
    private const int Writers = 2;
    private const int SharingClients = 3;
    private const int WatchesPerClient = 25;
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ServiceInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WatchLimit = TimeSpan.FromMinutes(1);

    private readonly Timeline _timeline;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stopRequests = new();
    private readonly CancellationTokenSource _stopWatches = new();
    private readonly List<KubeClient> _clients;
    private readonly SharedHistory _history = new();
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false, ConnectCallback = HttpConnections.ConnectAsync }) { Timeout = RequestLimit };
    private readonly Task _requests;
    private readonly Task _watches;

    /// <summary>Starts the clients.</summary>
    /// <param name="service">The URL of the Service.</param>
    public SteadyLoad(LocalCluster cluster, Uri service, int watches, Timeline timeline, TimeProvider time)
    {
        (_timeline, _time) = (timeline, time);
        _http.DefaultRequestHeaders.ConnectionClose = true;
        var options = new KubeClientOptions { Timeout = RequestLimit, UserAgent = "mk-drill" }.WithQuickPings();
        // Each has a connection of its own, so that the load balancer spreads them over the API servers.
        _clients = [.. Enumerable.Range(0, Math.Max(SharingClients, watches / WatchesPerClient))
            .Select(_ => KubeClient.FromKubeConfig(cluster.Paths.AdminKubeconfig, options))];
        Watches = [.. Enumerable.Range(0, watches).Select(_ => new WatchAudit())];
        _watches = Task.WhenAll(Watches.Select(WatchAsync));
        _requests = Task.WhenAll([
            .. Enumerable.Range(0, Writers).Select(WriteAsync),
            .. Enumerable.Range(0, SharingClients).Select(ShareAsync),
            RepeatAsync(RequestKind.Read, ReadInterval,
                () => _clients[^1].Resource<Pod>().ListAsync(DrillWorkload.Namespace, null, CancellationToken.None)),
            RepeatAsync(RequestKind.Service, ServiceInterval, () => _http.GetStringAsync(service, CancellationToken.None)),
        ]);
    }

    public RequestLog Requests { get; } = new();

    public WriteLedger Writes { get; } = new();

    public IReadOnlyList<WatchAudit> Watches { get; }

    /// <summary>Announces that the store, which must be down, is going to be restored from a backup.</summary>
    /// <param name="backup">A moment before the backup was taken.</param>
    public void RollBack(TimeSpan backup)
    {
        Writes.RollBack(backup, _timeline.Now);
        _history.RollBack();
    }

    /// <summary>Stops the requests, gives the watches time to catch up, and compares what was acknowledged with what is there.</summary>
    public async Task<LoadResult> StopAsync(KubeClient client, CancellationToken cancellationToken)
    {
        await _stopRequests.CancelAsync();
        await _requests;
        var begin = _time.GetTimestamp();
        while (true)
        {
            var stored = await client.Resource<ConfigMap>().ListAsync(DrillWorkload.Namespace,
                new ListOptions { LabelSelector = DrillWorkload.Written }, cancellationToken);
            var result = Judge(stored.Items);
            if (result is { Lost: 0, MissedEvents: 0, StaleWatches: 0 } || _time.GetElapsedTime(begin) > WatchLimit) return result;
            await Task.Delay(ReadInterval, _time, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopRequests.CancelAsync();
        await _stopWatches.CancelAsync();
        await Task.WhenAll(_requests, _watches);
        foreach (var client in _clients) await client.DisposeAsync();
        _http.Dispose();
        _stopRequests.Dispose();
        _stopWatches.Dispose();
    }

    private LoadResult Judge(IReadOnlyList<ConfigMap> stored)
    {
        var (lost, rolledBack) = Writes.Missing(stored);
        var (objects, revisions) = (ObjectWatcher.Revisions(stored), Writes.Revisions());
        return new LoadResult
        {
            Acknowledged = Writes.Count,
            Lost = lost,
            RolledBack = rolledBack,
            Watches = Watches.Count,
            MissedEvents = Watches.Sum(w => w.CountMissed(revisions)),
            DuplicateEvents = Watches.Sum(w => w.Duplicates),
            StaleWatches = Watches.Count(w => !w.Matches(objects)),
            Interruptions = Watches.Sum(w => w.Interruptions),
            RepeatedLists = Watches.Sum(w => w.RepeatedLists),
            History = _history.Finish(),
        };
    }

    private Task WatchAsync(WatchAudit audit, int number) =>
        new ObjectWatcher(_clients[number % _clients.Count].Metadata(BuiltInResources.Of<ConfigMap>()), audit, _time)
            .RunAsync(_stopWatches.Token);

    private Task WriteAsync(int writer)
    {
        var next = 0;
        return RepeatAsync(RequestKind.Write, WriteInterval, async () =>
        {
            // A write that failed may have happened nevertheless, so no number is used twice.
            var (write, sent) = (new Write(writer, next++), _timeline.Now);
            var written = await SendAsync(_clients[writer].Resource<ConfigMap>(), write);
            Writes.Add(write, ObjectWatcher.Revision(written.Metadata!.ResourceVersion), sent, _timeline.Now);
        }, writer);
    }

    private static async Task<ConfigMap> SendAsync(ResourceClient<ConfigMap> objects, Write write)
    {
        try
        {
            var patch = new JsonObject { ["data"] = new JsonObject { [write.Key] = "" } };
            return await objects.PatchAsync(DrillWorkload.Namespace, write.Object, PatchKind.Merge, patch, null, CancellationToken.None);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return await objects.CreateAsync(DrillWorkload.WrittenObject(write.Object, write.Key, ""), CancellationToken.None);
        }
    }

    /// <summary>All these clients begin their steps at the same moments, so that their operations overlap.</summary>
    private async Task ShareAsync(int number)
    {
        var client = new SharedClient($"client{number}", _clients[number], _history, Writes, _timeline);
        while (!_stopRequests.IsCancellationRequested)
        {
            await client.StepAsync();
            var rest = TimeSpan.FromTicks(ReadInterval.Ticks - (_timeline.Now.Ticks % ReadInterval.Ticks));
            await Task.Delay(rest, _time, _stopRequests.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RepeatAsync(RequestKind kind, TimeSpan interval, Func<Task> send, int client = 0)
    {
        while (!_stopRequests.IsCancellationRequested)
        {
            var at = _timeline.Now;
            string? error = null;
            try
            {
                await send();
            }
            catch (Exception e) when (e is StatusException or HttpRequestException or IOException or OperationCanceledException)
            {
                error = Describe(e);
            }

            Requests.Add(new Request(kind, at, _timeline.Now - at, error, client));
            await Task.Delay(interval, _time, _stopRequests.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A short text that is equal for errors of the same kind.</summary>
    private static string Describe(Exception error) => error switch
    {
        StatusException { Reason.Length: > 0 } status => $"{status.Code} {status.Reason}",
        StatusException status => $"{status.Code}",
        HttpRequestException { StatusCode: { } code } => $"{(int)code}",
        OperationCanceledException or { InnerException: TimeoutException } => "no response in 5s",
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => "no connection",
        _ => "connection broken or no response",
    };
}

/// <summary>What became of the load.</summary>
public sealed record LoadResult
{
    public int Acknowledged { get; init; }

    /// <summary>The number of acknowledged writes that were lost.</summary>
    public int Lost { get; init; }

    /// <summary>Acknowledged writes that are gone because a backup from before them was restored.</summary>
    public int RolledBack { get; init; }

    public int Watches { get; init; }

    /// <summary>Acknowledged writes that a watch did not report, over all watches.</summary>
    public int MissedEvents { get; init; }

    /// <summary>Events that were reported twice or out of order.</summary>
    public int DuplicateEvents { get; init; }

    /// <summary>Watches whose client ended with other objects than the store has.</summary>
    public int StaleWatches { get; init; }

    public int Interruptions { get; init; }

    /// <summary>Watches that could not be continued, so that their client had to list again.</summary>
    public int RepeatedLists { get; init; }

    public HistoryResult History { get; init; } = new(0, 0, []);
}
