using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;

/// <summary>Unlike Kubernetes, keeps an aggregated API server that hangs or lies, and objects that need many requests, from harming the
/// collection of all others.</summary>
internal sealed class CollectorGuard : ICollectorGuard
{
    private static readonly Limit Backlog = new("collector-backlog-per-group", 100_000, "objects")
    {
        IsForTenants = true,
        Rule = "The objects that wait for the garbage collector's one worker for an aggregated API group. The queue is cleaned up at twice "
            + "this length. If more remain, the resource is not watched for 5 minutes.",
        InKubernetes = "No limit. All groups share the workers, so a server that hangs can occupy all of them.",
    };

    private readonly GarbageCollector _collector;
    private readonly AggregatedGroups _aggregated;
    private readonly GroupWorkers _groups;
    private readonly SearchedOrphaning _orphaning;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly KeyedConcurrency _adjusting = new(limit: null);

    /// <summary>For work that takes many requests, with one worker per namespace: users can refer to any number of owners that do not
    /// exist.</summary>
    private readonly WorkQueue<string> _slow;

    /// <param name="aggregated">The guard of the collector's monitors.</param>
    public CollectorGuard(GarbageCollector collector, AggregatedGroups aggregated, ControllerContext context)
    {
        (_collector, _aggregated, _time, _log) = (collector, aggregated, context.Time, context.Logs.CreateLogger(GarbageCollector.Name));
        _slow = new WorkQueue<string>(new KeysInTurns<string>(collector.NamespaceOfKey, _time), _time);
        _groups = new GroupWorkers(ProcessAsync, collector.NamespaceOfKey, _time, _log);
        // An orphaning deletion takes a request per resource, and must not wait behind the monitors.
        var searches = context.ClientFor("garbage-collector-orphaning", rateFactor: 10);
        var search =
            new DependentSearch(searches, collector.Monitors, aggregated, collector.Graph, collector.EnqueueOrphaning, _time, _log);
        _orphaning = new SearchedOrphaning(collector, search, _groups, _time, _log);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new LoopGroup(_time)
                .Add("slow workers", stop => ReconcileLoop.RunAsync(_slow, ReconcileLoop.OnePerGroup, DispatchAsync, _log, stop))
                .Add("several groups", _groups.RunAsync)
                .Add("searches", _orphaning.RunAsync)
                .RunAsync(cancellationToken);
        }
        finally
        {
            await AdjustWorkersAsync([], CancellationToken.None);
        }
    }

    /// <summary>Pending work of a removed group is queued again, because a CustomResourceDefinition may now serve its group.</summary>
    public async Task DiscoveredAsync(CancellationToken cancellationToken)
    {
        foreach (var removed in await AdjustWorkersAsync(_aggregated.Names, cancellationToken))
            _collector.Enqueue(_collector.Graph.WorkOf(removed));
    }

    public GraphWork AddToGraph(PartialObject now, PartialObject? before)
    {
        _orphaning.Seen(now, before);
        return _collector.Graph.Upsert(now, isAggregated: _groups.Contains(now.Resource.Group));
    }

    public void LimitBacklog(string group)
    {
        if (_groups.QueueOf(group) is not { } queue || queue.Count <= 2 * Backlog.Max) return;
        // Each update of an object can leave the keys of its former owners behind.
        queue.RemoveWhere(key => (_collector.OwnerToOrphan(key) ?? _collector.Graph.Find(key)) is null);
        if (queue.Count > Backlog.Max)
            throw new TooMuchMetadataException(Backlog.Refuse($"more than {Backlog.Max} objects are waiting to be checked"));
    }

    public WorkQueue<string> QueueOf(GraphNode node) => _groups.QueueOf(node.Group) ?? (node.IsSlow ? _slow : _collector.SharedQueue);

    public WorkQueue<string> OrphaningQueueOf(GraphNode owner) => _groups.QueueOf(owner.Group) ?? _slow;

    public Task DispatchAsync(string key, CancellationToken cancellationToken) => ProcessAsync(key, ownGroup: null, cancellationToken);

    /// <summary>The names of an object end up in caches, which limit only the number of their entries.</summary>
    public void Verify(PartialObject latest)
    {
        if (_groups.Contains(latest.Resource.Group) && GroupLimits.HasLongNames(latest))
            throw ApiErrors.InternalError(GroupLimits.RefuseLongNames());
    }

    /// <summary>In an aggregated group, the owner may still exist in another version, which another server serves.</summary>
    public bool IsAbsenceFinal(OwnerIdentity owner) => !_groups.Contains(owner.Group);

    public async Task<bool> MayCollectAsync(GraphNode node, PartialObject latest, MetadataClient client,
        CancellationToken cancellationToken)
    {
        // It may have gained thousands of owners since the monitor saw it, and each takes a request.
        if (node.IsAggregated && !ReferenceEquals(GroupLimits.Reduce(latest), latest)) return false;
        return !await _orphaning.OrphanLateAsync(latest, client, cancellationToken);
    }

    public Task OrphanDependentsAsync(GraphNode owner, MetadataClient client, CancellationToken cancellationToken) =>
        _orphaning.OrphanDependentsAsync(owner, client, cancellationToken);

    public void StopOrphaning(string uid) => _orphaning.Stop(uid);

    /// <param name="ownGroup">The aggregated API group of this worker; null for a shared worker.</param>
    private async Task ProcessAsync(string key, string? ownGroup, CancellationToken cancellationToken)
    {
        try
        {
            await _collector.ProcessAsync(key, group => _groups.RequireWorker(group, ownGroup), cancellationToken);
        }
        catch (OtherWorkerException e)
        {
            if (e.Queue.TryHandOver(key)) return;
            if (_collector.OwnerToOrphan(key) is { } owner) OrphaningQueueOf(owner).AddAfter(key, CollectionWorker.Unseen);
            else if (_collector.Graph.Find(key) is { } node) QueueOf(node).AddAfter(key, CollectionWorker.Unseen);
        }
    }

    private async Task<IReadOnlyList<string>> AdjustWorkersAsync(ICollection<string> groups, CancellationToken cancellationToken)
    {
        using (await _adjusting.EnterAsync("", cancellationToken)) return await _groups.AdjustAsync(groups, cancellationToken);
    }
}
