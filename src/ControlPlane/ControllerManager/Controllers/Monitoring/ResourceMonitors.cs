using System.Collections.Concurrent;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;

/// <summary>Monitors every resource that can be listed, watched and deleted. Discovery is read again when a CustomResourceDefinition or an
/// APIService has changed, and periodically, to find new resources and drop removed ones.</summary>
/// <param name="seen">An object exists, in this state.</param>
/// <param name="gone">The object with this uid was deleted.</param>
/// <param name="lost">The resource of the object with this uid is no longer served, so its deletion will not be reported.</param>
/// <param name="discovered">Called after each discovery, before new resources are monitored.</param>
internal sealed class ResourceMonitors(KubeClient client, IMonitorGuard guard, Action<PartialObject> seen,
    Action<GroupResource, string> gone, Action<GroupResource, string> lost, Func<CancellationToken, Task> discovered, TimeProvider time,
    ILogger log)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestSync = TimeSpan.FromSeconds(30);
    private static readonly GroupResource[] Definitions =
        [BuiltInResources.Of<CustomResourceDefinition>().GroupResource, BuiltInResources.Of<APIService>().GroupResource];
    private readonly ApiDiscovery _discovery = new(client);
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<GroupResource, ResourceMonitor> _monitors = [];
    private readonly Channel<bool> _changes =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private TaskCompletionSource _nextDiscovery = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Dictionary<string, FailureStreak> _staleVersions = [];
    private long? _discovered;

    /// <summary>What the server serves, as of the last discovery.</summary>
    public DiscoveredResources Resources { get; private set; } = new([], []);

    /// <summary>Completes when every resource was listed once, or 30 seconds after the first discovery. One broken aggregated API or
    /// conversion webhook must not stop garbage collection in the whole cluster.</summary>
    public Task Synced => _synced.Task;

    /// <summary>Completes when discovery was read after the definitions that have changed so far.</summary>
    public Task Discovered { get; private set; } = Task.CompletedTask;

    public IEnumerable<ResourceType> Monitored => _monitors.Values.Select(m => m.Resource);

    /// <summary>The versions whose resources were never discovered, with their groups and how long they have been stale. The metrics APIs
    /// have no objects to monitor.</summary>
    public IEnumerable<(string Group, TimeSpan Outage)> Undescribed => Resources.Failed.Except(Resources.All.Select(r => r.ApiVersion))
        .Select(version => (Group: version.Split('/')[0], Outage: _staleVersions.GetValueOrDefault(version)?.Duration ?? TimeSpan.Zero))
        .Where(version => !IsMetrics(version.Group));

    /// <summary>How long the monitor of a resource has been failing, or its version has been stale. The watch of a frozen server does not
    /// fail.</summary>
    public TimeSpan OutageOf(ResourceType resource) => new[]
    {
        _monitors.GetValueOrDefault(resource.GroupResource)?.Failures, _staleVersions.GetValueOrDefault(resource.ApiVersion),
    }.Max(failures => failures?.Duration ?? TimeSpan.Zero);

    public static bool IsMetrics(string group) => $".{group}".EndsWith(".metrics.k8s.io", StringComparison.Ordinal);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        List<TaskCompletionSource> pending = [];
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                pending.Add(Interlocked.Exchange(ref _nextDiscovery, new(TaskCreationOptions.RunContinuationsAsynchronously)));
                var isRead = await RefreshAsync(cancellationToken);
                if (isRead)
                {
                    foreach (var discovery in pending) discovery.SetResult();
                    pending.Clear();
                }

                await WaitAsync(isRead && Resources.Failed.Count == 0 ? guard.DiscoveryPeriod : Retry, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Cancelled.
        }
        finally
        {
            foreach (var monitor in _monitors.Values) await monitor.StopAsync();
        }
    }

    /// <summary>Waits until definitions have changed, but not longer than the given time.</summary>
    private async Task WaitAsync(TimeSpan longest, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(longest, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await _changes.Reader.WaitToReadAsync(either.Token);
            await Task.Delay(guard.Settling, time, cancellationToken);
            _changes.Reader.TryRead(out _);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Nothing has changed.
        }
    }

    private async Task<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            var found = await _discovery.ReadAsync(cancellationToken);
            await guard.RefreshAsync(client, cancellationToken);
            _staleVersions = found.Failed.Distinct().ToDictionary(v => v, v => _staleVersions.GetValueOrDefault(v) ?? new(time));
            foreach (var failures in _staleVersions.Values) failures.Fail();
            // The resources of a group that could not be described still exist.
            var kept = Resources.All.Where(r => found.Failed.Contains(r.ApiVersion));
            Resources = found with { All = [.. found.All, .. kept] };
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or JsonException)
        {
            log.DiscoveryFailed(e.Message);
            return false;
        }

        await discovered(cancellationToken);
        await AdjustAsync(cancellationToken);
        if (!_synced.Task.IsCompleted) await SyncAsync(cancellationToken);
        return true;
    }

    private async Task SyncAsync(CancellationToken cancellationToken)
    {
        _discovered ??= time.GetTimestamp();
        var left = LongestSync - time.GetElapsedTime(_discovered.Value);
        var late = left <= TimeSpan.Zero;
        try
        {
            if (!late) await Task.WhenAll(_monitors.Values.Select(m => m.Synced)).WaitAsync(left, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            late = true;
        }

        if (late)
        {
            var missing = _monitors.Where(m => !m.Value.Synced.IsCompleted).Select(m => m.Key.ToString()).Concat(Resources.Failed);
            log.NotSynced(string.Join(", ", missing));
        }

        if (late || Resources.Failed.Count == 0) _synced.TrySetResult();
    }

    private async Task AdjustAsync(CancellationToken cancellationToken)
    {
        var wanted = Resources.Preferred.Where(IsCollected).GroupBy(r => r.Group).SelectMany(guard.Monitorable)
            .ToDictionary(r => r.GroupResource);
        // Stop the monitors together, because each needs a turn among the others of its group.
        var stopped = _monitors.Where(m => !wanted.ContainsKey(m.Key) || !IsServed(m.Value.Resource))
            .ToDictionary(m => m.Key, m => m.Value.StopAsync(wanted.ContainsKey(m.Key) ? guard.LimitsOf(m.Key.Group) : null));
        await Task.WhenAll(stopped.Values);
        foreach (var name in stopped.Keys.Except(wanted.Keys))
        {
            _monitors.TryRemove(name, out _);
            foreach (var (uid, _) in await stopped[name]) lost(name, uid);
        }

        foreach (var (name, resource) in wanted)
        {
            if (stopped.TryGetValue(name, out var known)) _monitors[name] = Monitor(resource, await known, cancellationToken);
            else if (!_monitors.ContainsKey(name)) _monitors[name] = Monitor(resource, [], cancellationToken);
        }
    }

    private ResourceMonitor Monitor(ResourceType resource, Dictionary<string, int> known, CancellationToken cancellationToken)
    {
        if (!Definitions.Contains(resource.GroupResource))
            return new ResourceMonitor(client, resource, guard.LimitsOf(resource.Group), known, seen, Gone, time, log,
                cancellationToken);
        return new ResourceMonitor(client, resource, null, known, o => Changed(seen, o), uid => Changed(Gone, uid), time, log,
            cancellationToken);

        void Gone(string uid) => gone(resource.GroupResource, uid);
    }

    private void Changed<T>(Action<T> report, T value)
    {
        Discovered = _nextDiscovery.Task;
        report(value);
        _changes.Writer.TryWrite(true);
    }

    /// <summary>A definition can be created again with another kind or scope between two discoveries.</summary>
    private bool IsServed(ResourceType resource) => Resources.All.Any(r => r.GroupResource == resource.GroupResource
        && r.Version == resource.Version && r.Kind == resource.Kind && r.Namespaced == resource.Namespaced);

    /// <summary>Events have no owners, and there are many of them.</summary>
    private static bool IsCollected(ResourceType resource) =>
        resource.Can("list", "watch", "delete") && !QuotaUsage.IsEvent(resource.GroupResource);
}
