using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;

/// <summary>Unlike in Kubernetes, orphaning does not rely on the graph. An owner keeps its finalizer until every resource was searched and
/// every dependent has lost its reference. A new leader can continue from what is stored in the owner.</summary>
internal sealed class SearchedOrphaning(GarbageCollector collector, DependentSearch search, GroupWorkers workers, TimeProvider time,
    ILogger log)
{
    /// <summary>After this time, an owner with many dependents lets its worker serve other namespaces.</summary>
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(1);

    private readonly ReleasedOwners _released = new();
    private readonly DateTimeOffset _started = time.GetUtcNow();

    private CollectionWorker Worker => collector.Worker;

    public Task RunAsync(CancellationToken cancellationToken) => search.RunAsync(cancellationToken);

    /// <summary>An owner can be back because the store was restored.</summary>
    public void Seen(PartialObject now, PartialObject? before)
    {
        if (before is not { IsBeingDeleted: false } && !now.IsBeingDeleted) _released.Remove(now);
    }

    public void Stop(string uid) => search.Forget(uid);

    public async Task OrphanDependentsAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        var (owner, found) = (node.Object!, search.ResultFor(node.Uid));
        var dependents = Worker.DependentsOf(owner).UnionBy(found?.Stored ?? [], KeyOf)
            .Where(d => string.CompareOrdinal(d.Uid, found?.NextUid) >= 0).OrderBy(d => d.Uid, StringComparer.Ordinal).ToList();
        var groups = dependents.Select(d => d.Resource.Group).Concat(found?.Unreported ?? []);
        if (found is null or { NextUid: "" }) await RecordGroupsAsync(owner, groups, client, cancellationToken);
        if (found is null)
        {
            search.Request(node, TimeSpan.Zero);
            return;
        }

        if (!await OrphanAllAsync(dependents, node, found, client, cancellationToken)) return;
        if (await Worker.LatestAsync(owner, client, cancellationToken) is not { } latest
            || !latest.Finalizers.Contains(OwnershipGraph.OrphanFinalizer)) return;
        if (await MustWaitAsync(node, found, client, cancellationToken)
            || Worker.DependentsOf(owner).ExceptBy(dependents.Select(KeyOf), KeyOf).Any())
        {
            SearchAgain(node);
            return;
        }

        if (found.Unlisted.Count > 0)
        {
            DependentSearch.WaitForGroup.Reached();
            _released.Add(owner);
        }

        await client.RemoveFinalizerAsync(latest, OwnershipGraph.OrphanFinalizer, cancellationToken);
        search.Forget(node.Uid);
    }

    /// <summary>Orphans a dependent that was not found before its owner was released. Its other owners are checked after its next event.
    /// </summary>
    /// <returns>False if it has no such owner.</returns>
    public async Task<bool> OrphanLateAsync(PartialObject dependent, MetadataClient client, CancellationToken cancellationToken)
    {
        var kept = dependent.Owners.Where(o => !_released.Contains(o, dependent.Namespace)).ToList();
        if (kept.Count == dependent.Owners.Count) return false;
        await client.KeepOwnersAsync(dependent, kept, cancellationToken);
        return true;
    }

    /// <returns>False if some are left for later.</returns>
    private async Task<bool> OrphanAllAsync(List<PartialObject> dependents, GraphNode node, SearchResult found, MetadataClient client,
        CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        foreach (var known in dependents)
        {
            if (known.Uid != dependents[0].Uid && time.GetElapsedTime(start) >= LongestTurn)
            {
                found.NextUid = known.Uid;
                collector.EnqueueOrphaning(node.Uid);
                return false;
            }

            try
            {
                await Worker.RemoveReferencesAsync(known, (reference, ns) => Names(reference, ns, node), client, cancellationToken);
            }
            catch (StatusException e) when (e.IsNotFound)
            {
                // The resource may have been removed since the search.
                log.DependentsNotListed(known.Resource.GroupResource.ToString(), e.Message);
                SearchAgain(node);
                return false;
            }
        }

        return true;
    }

    /// <summary>The delay grows with the time that the owner has waited.</summary>
    private void SearchAgain(GraphNode node)
    {
        search.Forget(node.Uid);
        var waited = time.GetUtcNow() - StartOfWait(node.Object!);
        search.Request(node, TimeSpan.FromSeconds(Math.Clamp(waited.TotalSeconds / 4, 1, 60)));
    }

    private async Task<bool> MustWaitAsync(GraphNode node, SearchResult found, MetadataClient client, CancellationToken cancellationToken)
    {
        if (found.Unreported.Count > 0) return true;
        if (found.Unlisted.Count == 0) return false;
        return (found.HasNewOutage && found.Started - StartOfWait(node.Object!) < DependentSearch.LongestWaitForGroup)
            || (node.IsAggregated && found.Unlisted.Contains(node.Group))
            || await client.HasAnyAnnotationAsync(node.Object!, [.. found.Unlisted.Select(AnnotationOf)], cancellationToken);
    }

    /// <summary>A new leader waits again, because aggregated servers may be starting too.</summary>
    private DateTimeOffset StartOfWait(PartialObject owner) =>
        owner.Metadata.DeletionTimestamp?.Value is { } deleted && deleted > _started ? deleted : _started;

    /// <summary>Tells later leaders which other aggregated groups have dependents, in case their servers cannot be asked then.</summary>
    private async Task RecordGroupsAsync(PartialObject owner, IEnumerable<string> groups, MetadataClient client,
        CancellationToken cancellationToken)
    {
        var keys = groups.Distinct().Where(g => g != owner.Resource.Group && workers.Contains(g)).Select(AnnotationOf).ToList();
        if (keys.Count > 0 && await Worker.LatestAsync(owner, client, cancellationToken) is { } latest)
            await client.TryAnnotateAsync(latest, keys, cancellationToken);
    }

    /// <summary>The uid alone is not enough, because an aggregated server can claim that of another object. A later version may have
    /// the reference again.</summary>
    private static (GroupResource Resource, string Uid, string Version) KeyOf(PartialObject item) =>
        (item.Resource.GroupResource, item.Uid, item.ResourceVersion);

    private static string AnnotationOf(string group) => $"{group}/has-dependents";

    /// <summary>The uid alone is not enough for an aggregated owner, because its server can claim that of another object.</summary>
    private static bool Names(OwnerReference reference, string ns, GraphNode owner) =>
        owner.IsAggregated ? OwnerIdentity.Of(owner.Object!).IsNamedBy(reference, ns) : reference.Uid == owner.Uid;
}
