using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>Deletes objects whose owners are gone, lets owners wait for their dependents, and orphans dependents if requested.
/// Monitors report all objects to the <see cref="OwnershipGraph"/>, each change of the graph queues work, and the
/// <see cref="CollectionWorker"/> does it. Keys are uids. The key of an owner whose dependents are to be orphaned has the prefix
/// <c>orphan/</c>.</summary>
public sealed class GarbageCollector : KeyedController
{
    internal const string Name = "garbage-collector-controller";
    private const string Orphaning = "orphan/";

    /// <summary>How long a new monitor usually takes to list its resource.</summary>
    private static readonly TimeSpan FirstList = TimeSpan.FromSeconds(1);

    /// <summary>All changes within this time share one search for circles.</summary>
    private static readonly TimeSpan CircleSearchDelay = TimeSpan.FromSeconds(1);
    private readonly ICollectorGuard _guard;
    private readonly Gauge _objects;
    private readonly TimeProvider _time;
    private readonly WorkQueue<string> _circles;
    private HashSet<GroupKind> _kinds = [];

    /// <param name="newGuard">Gets this collector, which has its graph and its monitors by then.</param>
    internal GarbageCollector(ControllerContext context, IMonitorGuard monitorGuard, Func<GarbageCollector, ICollectorGuard> newGuard)
        : base(context, Name, workers: 8)
    {
        _time = context.Time;
        _circles = new WorkQueue<string>(context.Time);
        _objects = context.Metrics.Gauge("garbagecollector_graph_objects", "Objects whose owners are tracked.");
        // A rate limit of their own, so that the lists of many failing resources do not delay deletions.
        var lists = context.ClientFor("garbage-collector-monitors");
        Monitors = new ResourceMonitors(lists, monitorGuard, Seen, Gone, Lost, DiscoveredAsync, context.Time, Log);
        _guard = newGuard(this);
        Worker = new CollectionWorker(this, _guard, Events, Log);
    }

    internal OwnershipGraph Graph { get; } = new();

    /// <summary>Owners that are known not to exist, so that the API server is not asked again for each dependent.</summary>
    internal RecentOwners Absent { get; } = new();

    internal ResourceMonitors Monitors { get; }

    internal CollectionWorker Worker { get; }

    internal WorkQueue<string> SharedQueue => Queue;

    /// <summary>Does the work of one key.</summary>
    /// <param name="beforeRequest">Gets the API group of every request, and throws to prevent it.</param>
    internal async Task ProcessAsync(string key, Action<string> beforeRequest, CancellationToken cancellationToken)
    {
        // Before every resource was listed, an unknown owner may simply not have been listed yet.
        await Monitors.Synced.WaitAsync(cancellationToken);
        var client = new MetadataClient(Client, beforeRequest);
        if (OwnerToOrphan(key) is { } owner) await _guard.OrphanDependentsAsync(owner, client, cancellationToken);
        else if (Graph.Find(key) is { } node) await Worker.AttemptToDeleteAsync(node, client, cancellationToken);
    }

    internal void Enqueue(GraphWork work)
    {
        _objects.Set(Graph.Count);
        foreach (var node in work.Check.Select(Graph.Find).OfType<GraphNode>()) _guard.QueueOf(node).Add(node.Uid);
        foreach (var uid in work.StopOrphaning) _guard.StopOrphaning(uid);
        foreach (var uid in work.Orphan) EnqueueOrphaning(uid);
        if (work.MayHaveCircles) _circles.AddAfter("circles", CircleSearchDelay);
    }

    internal void EnqueueOrphaning(string uid)
    {
        if (Graph.Find(uid) is { } owner) _guard.OrphaningQueueOf(owner).Add(Orphaning + uid);
    }

    /// <summary>The prefix alone does not tell what a key is, because users can write any text as the uid of an owner.</summary>
    internal GraphNode? OwnerToOrphan(string key) =>
        key.StartsWith(Orphaning, StringComparison.Ordinal) && Graph.Find(key[Orphaning.Length..]) is { WaitsForOrphaning: true } node
            ? node
            : null;

    internal string NamespaceOfKey(string key) => Graph.Find(key) is { } node
        ? node.Object?.Namespace ?? node.ReferenceNamespace
        : OwnerToOrphan(key)?.Object?.Namespace ?? "";

    /// <summary>The object with this uid was deleted.</summary>
    internal void Gone(GroupResource resource, string uid)
    {
        if (Graph.Find(uid)?.Object is { } known && known.Resource.GroupResource == resource) RememberAbsent(OwnerIdentity.Of(known));
        Lost(resource, uid);
    }

    internal void RememberAbsent(OwnerIdentity owner)
    {
        if (_guard.IsAbsenceFinal(owner)) Absent.Add(owner);
    }

    protected override Task RunInBackgroundAsync(CancellationToken cancellationToken) => new LoopGroup(_time)
        .Add("monitors", Monitors.RunAsync)
        .Add("circles", stop => ReconcileLoop.RunAsync(_circles, 1, (_, _) => BreakCirclesAsync(), Log, stop))
        .AddTask("guard", _guard.RunAsync)
        .RunAsync(cancellationToken);

    protected override Task ReconcileAsync(string key, CancellationToken cancellationToken) => _guard.DispatchAsync(key, cancellationToken);

    protected override string NamespaceOf(string key) => NamespaceOfKey(key);

    private void Seen(PartialObject now)
    {
        var before = Graph.Find(now.Uid)?.Object;
        Absent.Forget(now, before);
        Enqueue(_guard.AddToGraph(now, before));
        _guard.LimitBacklog(now.Resource.Group);
    }

    private void Lost(GroupResource resource, string uid) => Enqueue(Graph.Remove(resource, uid));

    private async Task DiscoveredAsync(CancellationToken cancellationToken)
    {
        await _guard.DiscoveredAsync(cancellationToken);
        VerifyOwnersOfNewKinds();
    }

    /// <summary>No watch reports an owner that is deleted before its kind is monitored.</summary>
    private void VerifyOwnersOfNewKinds()
    {
        var before = _kinds;
        _kinds = [.. Monitors.Resources.All.Select(r => new GroupKind(r.Group, r.Kind))];
        HashSet<GroupKind> added = [.. _kinds.Except(before)];
        if (added.Count == 0) return;
        foreach (var node in Graph.VirtualNodesOf(added).Select(Graph.Find).OfType<GraphNode>())
            _guard.QueueOf(node).AddAfter(node.Uid, FirstList);
    }

    private Task BreakCirclesAsync()
    {
        Enqueue(Graph.BreakCircles());
        return Task.CompletedTask;
    }
}
