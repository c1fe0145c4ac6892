using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>Deletes objects whose owners are gone, lets owners wait for their dependents, and orphans dependents if requested.
/// Keys are uids. The key of an owner whose dependents are to be orphaned has the prefix <c>orphan/</c>. The API server is asked before
/// anything is deleted.</summary>
public sealed partial class GarbageCollector : KeyedController
{
    private const string Orphaning = "orphan/";
    private const int LongestQueueOfGroup = 100_000;

    /// <summary>If a group's queue is this long, keys are handed over later, so that it stays bounded while its server hangs. A namespace
    /// with fewer than <see cref="ReservedPerNamespace"/> keys in it can add more, up to five times this.</summary>
    private const int LongestQueueForHandover = 10_000;
    private const int ReservedPerNamespace = 1000;
    private static readonly TimeSpan Unseen = TimeSpan.FromMinutes(1);

    /// <summary>How long a new monitor usually takes to list its resource.</summary>
    private static readonly TimeSpan FirstList = TimeSpan.FromSeconds(1);

    /// <summary>All changes within this time share one search for circles.</summary>
    private static readonly TimeSpan CircleSearchDelay = TimeSpan.FromSeconds(1);
    private readonly OwnershipGraph _graph = new();
    private readonly RecentOwners _absent = new();
    private readonly DependentSearch _search;
    private readonly ResourceMonitors _monitors;
    private readonly Gauge _objects;
    private readonly TimeProvider _time;
    private readonly DateTimeOffset _started;

    /// <summary>Objects that need many requests have a separate queue with one worker per namespace, so that they do
    /// not delay all others: users can refer to any number of owners that do not exist.</summary>
    private readonly WorkQueue<string> _slow;
    private readonly WorkQueue<string> _circles;
    private readonly GroupWorkers _groups;
    private HashSet<GroupKind> _kinds = [];

    public GarbageCollector(ControllerContext context)
        : base(context, "garbage-collector-controller", workers: 8)
    {
        (_time, _started) = (context.Time, context.Time.GetUtcNow());
        _slow = new WorkQueue<string>(context.Time, groupOf: NamespaceOf);
        _circles = new WorkQueue<string>(context.Time);
        _groups = new GroupWorkers(ReconcileAsync, NamespaceOf, context.Time, Log);
        // A rate limit of their own, so that the lists of many failing resources do not delay deletions.
        var lists = context.ClientFor("garbage-collector-monitors");
        _monitors = new ResourceMonitors(lists, Seen, Gone, Lost, DiscoveredAsync, context.Time, Log);
        // An orphaning deletion takes a request per resource, and must not wait behind the monitors.
        var searches = context.ClientFor("garbage-collector-orphaning", rateFactor: 10);
        _search = new DependentSearch(searches, _monitors, _graph, EnqueueOrphaning, context.Time, Log);
        _objects = context.Metrics.Gauge("garbagecollector_graph_objects", "Objects whose owners are tracked.");
    }

    protected override Task RunInBackgroundAsync(CancellationToken cancellationToken) => new LoopGroup(_time)
        .Add("monitors", MonitorAsync)
        .Add("slow workers", stop => ReconcileLoop.RunAsync(_slow, ReconcileLoop.OnePerGroup, ReconcileAsync, Log, stop))
        .Add("several groups", _groups.RunAsync)
        .Add("searches", _search.RunAsync)
        .Add("circles", stop => ReconcileLoop.RunAsync(_circles, 1, (_, _) => BreakCirclesAsync(), Log, stop))
        .RunAsync(cancellationToken);

    protected override Task ReconcileAsync(string key, CancellationToken cancellationToken) =>
        ReconcileAsync(key, ownGroup: null, cancellationToken);

    /// <param name="ownGroup">The aggregated API group of this worker; null for a shared worker.</param>
    private async Task ReconcileAsync(string key, string? ownGroup, CancellationToken cancellationToken)
    {
        // Before every resource was listed, an unknown owner may simply not have been listed yet.
        await _monitors.Synced.WaitAsync(cancellationToken);
        var owner = OwnerToOrphan(key);
        if ((owner ?? _graph.Find(key)) is not { } node) return;
        var client = new MetadataClient(Client, group => _groups.RequireWorker(group, ownGroup));
        try
        {
            await (owner is null ? CheckAsync(node, client, cancellationToken) : OrphanDependentsAsync(node, client, cancellationToken));
        }
        catch (OtherWorkerException e)
        {
            var limit = e.Queue.CountOf(NamespaceOf(key)) < ReservedPerNamespace ? 5 * LongestQueueForHandover : LongestQueueForHandover;
            if (e.Queue.Count < limit) e.Queue.Add(key);
            else (owner is null ? QueueOf(node) : OrphaningQueueOf(node.Uid)).AddAfter(key, Unseen);
        }
    }

    protected override string NamespaceOf(string key) => _graph.Find(key) is { } node
        ? node.Object?.Namespace ?? node.ReferenceNamespace
        : OwnerToOrphan(key)?.Object?.Namespace ?? "";

    private async Task MonitorAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _monitors.RunAsync(cancellationToken);
        }
        finally
        {
            await _groups.AdjustAsync([], cancellationToken);
        }
    }

    /// <summary>Pending work of a removed group is queued again, because a CustomResourceDefinition may now serve its group.</summary>
    private async Task DiscoveredAsync(ICollection<string> groups, CancellationToken cancellationToken)
    {
        foreach (var removed in await _groups.AdjustAsync(groups, cancellationToken)) Enqueue(_graph.WorkOf(removed));
        VerifyOwnersOfNewKinds();
    }

    /// <summary>No watch reports an owner that is deleted before its kind is monitored.</summary>
    private void VerifyOwnersOfNewKinds()
    {
        var before = _kinds;
        _kinds = [.. _monitors.Resources.All.Select(r => new GroupKind(r.Group, r.Kind))];
        HashSet<GroupKind> added = [.. _kinds.Except(before)];
        if (added.Count == 0) return;
        foreach (var node in _graph.VirtualNodesOf(added).Select(_graph.Find).OfType<GraphNode>())
            QueueOf(node).AddAfter(node.Uid, FirstList);
    }

    /// <summary>The prefix alone does not tell what a key is, because users can write any text as the uid of an owner.</summary>
    private GraphNode? OwnerToOrphan(string key) =>
        key.StartsWith(Orphaning, StringComparison.Ordinal) && _graph.Find(key[Orphaning.Length..]) is { WaitsForOrphaning: true } node
            ? node
            : null;

    private Task CheckAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        if (node.IsVirtual) return VerifyAsync(node, client, cancellationToken);
        if (node.WaitsForDependents) return ReleaseOwnerAsync(node, client, cancellationToken);
        return node.Object!.IsBeingDeleted || node.Object.Owners.Count == 0
            ? Task.CompletedTask
            : CollectAsync(node, client, cancellationToken);
    }

    /// <summary>Handles an owner that no watch has reported. It may be new, of an unknown kind, or may never have existed. It is requested
    /// again until it is reported, because an owner that was created and deleted while a watch was broken is never reported.</summary>
    private async Task VerifyAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        var state = await StateOfAsync(node.Reference!, node.ReferenceNamespace, client, cancellationToken);
        if (state == OwnerState.Absent) Enqueue(_graph.RemoveVirtual(node.Uid));
        else QueueOf(node).AddAfter(node.Uid, Unseen);
    }

    private Task BreakCirclesAsync()
    {
        Enqueue(_graph.BreakCircles());
        return Task.CompletedTask;
    }

    /// <summary>Removes the foreground deletion finalizer from an owner once no dependent blocks it.</summary>
    private async Task ReleaseOwnerAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        if (!_graph.CanRelease(node.Uid)) return;
        if (await LatestAsync(node.Object!, client, cancellationToken) is { } latest
            && latest.Finalizers.Contains(OwnershipGraph.ForegroundFinalizer))
            await client.RemoveFinalizerAsync(latest, OwnershipGraph.ForegroundFinalizer, cancellationToken);
    }

    private async Task CollectAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        if (await LatestAsync(node.Object!, client, cancellationToken) is not { IsBeingDeleted: false } latest) return;
        // It may have gained thousands of owners since the monitor saw it, and each takes a request.
        if (node.IsAggregated && !ReferenceEquals(GroupLimits.Reduce(latest), latest)) return;
        if (await OrphanLateAsync(latest, client, cancellationToken)) return;
        ReportOwnerInAnotherNamespace(latest);
        var owners = new List<OwnerState>();
        foreach (var owner in latest.Owners) owners.Add(await StateOfAsync(owner, latest.Namespace, client, cancellationToken));
        var plan = CollectionPlan.For(latest, owners, _graph.HasDependents(node.Uid));
        if (plan.Step == CollectionStep.DropReferences)
        {
            await client.KeepOwnersAsync(latest, plan.Keep, cancellationToken);
        }
        else if (plan.Step == CollectionStep.Delete)
        {
            Log.Collecting(latest.Resource.GroupResource.ToString(), $"{latest.Namespace}/{latest.Name}", plan.Propagation);
            await client.DeleteAsync(latest, plan.Propagation, cancellationToken);
        }
    }

    private void ReportOwnerInAnotherNamespace(PartialObject dependent)
    {
        var ns = dependent.Namespace;
        var owner = dependent.Owners.FirstOrDefault(o => _graph.Find(o.Uid)?.Object is { Namespace: not "" and var other } && other != ns);
        if (owner is null) return;
        Events.Event(dependent, "Warning", "OwnerRefInvalidNamespace",
            $"ownerRef [{owner.ApiVersion}/{owner.Kind}, namespace: {ns}, name: {owner.Name}, uid: {owner.Uid}] "
            + $"does not exist in namespace \"{ns}\"");
    }

    /// <summary>The current state of an object. Null if it was deleted or replaced; then it is removed from the graph.</summary>
    private async Task<PartialObject?> LatestAsync(PartialObject known, MetadataClient client, CancellationToken cancellationToken)
    {
        var latest = await client.FindAsync(known.Resource, known.Namespace, known.Name, cancellationToken);
        // Its names end up in caches, which limit only the number of their entries.
        if (latest is not null && _groups.Contains(known.Resource.Group) && GroupLimits.HasLongNames(latest))
            throw ApiErrors.InternalError(GroupLimits.LongNames);
        if (latest?.Uid == known.Uid) return latest;
        Gone(known.Resource.GroupResource, known.Uid);
        return null;
    }

    private async Task<OwnerState> StateOfAsync(OwnerReference owner, string ns, MetadataClient client, CancellationToken cancellationToken)
    {
        if (_absent.Contains(owner, ns)) return OwnerState.Absent;
        // If the server does not know the kind, or cannot describe it now, the dependents are left alone.
        if (_monitors.Resources.ForKind(owner.ApiVersion, owner.Kind) is not { } resource) return OwnerState.Solid;
        // A cluster-scoped dependent cannot have an owner in a namespace, and kinds such as Binding cannot be read.
        if ((resource.Namespaced && ns.Length == 0) || !resource.Can("get")) return OwnerState.Solid;
        var latest = await client.FindAsync(resource, ns, owner.Name, cancellationToken);
        if (latest?.Uid != owner.Uid)
        {
            RememberAbsent(OwnerIdentity.Of(owner, resource.Namespaced ? ns : ""));
            return OwnerState.Absent;
        }
        return latest.IsBeingDeleted && latest.Finalizers.Contains(OwnershipGraph.ForegroundFinalizer)
            ? OwnerState.WaitsForDependents
            : OwnerState.Solid;
    }

    /// <summary>In an aggregated group, the owner may still exist in another version, which another server serves.</summary>
    private void RememberAbsent(OwnerIdentity owner)
    {
        if (!_groups.Contains(owner.Group)) _absent.Add(owner);
    }

    private void Seen(PartialObject now)
    {
        var before = _graph.Find(now.Uid)?.Object;
        _absent.Forget(now, before);
        if (before is not { IsBeingDeleted: false } && !now.IsBeingDeleted) _released.Remove(now);
        var queueOfGroup = _groups.QueueOf(now.Resource.Group);
        Enqueue(_graph.Upsert(now, isAggregated: queueOfGroup is not null));
        if (queueOfGroup is not { Count: > 2 * LongestQueueOfGroup }) return;
        // Each update of an object can leave the keys of its former owners behind.
        queueOfGroup.RemoveWhere(key => (OwnerToOrphan(key) ?? _graph.Find(key)) is null);
        if (queueOfGroup.Count > LongestQueueOfGroup)
            throw new TooMuchMetadataException($"more than {LongestQueueOfGroup} objects are waiting to be checked");
    }

    private void Gone(GroupResource resource, string uid)
    {
        if (_graph.Find(uid)?.Object is { } known && known.Resource.GroupResource == resource) RememberAbsent(OwnerIdentity.Of(known));
        Lost(resource, uid);
    }

    private void Lost(GroupResource resource, string uid) => Enqueue(_graph.Remove(resource, uid));

    private WorkQueue<string> QueueOf(GraphNode node) => _groups.QueueOf(node.Group) ?? (node.IsSlow ? _slow : Queue);

    private WorkQueue<string> OrphaningQueueOf(string uid) => _groups.QueueOf(_graph.Find(uid)?.Group ?? "") ?? _slow;

    private void EnqueueOrphaning(string uid) => OrphaningQueueOf(uid).Add(Orphaning + uid);

    private void Enqueue(GraphWork work)
    {
        _objects.Set(_graph.Count);
        foreach (var node in work.Check.Select(_graph.Find).OfType<GraphNode>()) QueueOf(node).Add(node.Uid);
        foreach (var uid in work.StopOrphaning) _search.Forget(uid);
        foreach (var uid in work.Orphan) EnqueueOrphaning(uid);
        if (work.MayHaveCircles) _circles.AddAfter("circles", CircleSearchDelay);
    }
}
