using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

public sealed partial class GarbageCollector
{
    private async Task OrphanDependentsAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        var owner = node.Object!;
        // A dependent that has not been reported would keep its reference and be deleted later. Only the owner's own group is considered,
        // so that an aggregated API server cannot block deletions in other groups.
        if (_monitors.IsPaused(owner.Resource.Group))
        {
            OrphaningQueueOf(owner.Uid).AddAfter(Orphaning + owner.Uid, Unseen);
            return;
        }

        var stored = await _stored.OfAsync(owner, cancellationToken);
        var dependents = DependentsOf(owner).UnionBy(stored, d => d.Uid).ToList();
        foreach (var known in dependents) await OrphanAsync(known, node, client, cancellationToken);
        if (DependentsOf(owner).ExceptBy(dependents.Select(d => d.Uid), d => d.Uid).Any())
        {
            OrphaningQueueOf(owner.Uid).Add(Orphaning + owner.Uid);
            return;
        }
        if (await LatestAsync(owner, client, cancellationToken) is { } fresh && fresh.Finalizers.Contains(OwnershipGraph.OrphanFinalizer))
        {
            _orphaned.Add(fresh);
            await client.RemoveFinalizerAsync(fresh, OwnershipGraph.OrphanFinalizer, cancellationToken);
        }
    }

    /// <summary>Skips objects outside the owner's namespace. They cannot be dependents, and constant updates of them would delay the
    /// deletion.</summary>
    private IEnumerable<PartialObject> DependentsOf(PartialObject owner) => _graph.DependentsOf(owner.Uid).Select(d => d.Object)
        .OfType<PartialObject>().Where(d => owner.Namespace.Length == 0 || d.Namespace == owner.Namespace);

    private async Task OrphanAsync(PartialObject dependent, GraphNode owner, MetadataClient client, CancellationToken cancellationToken)
    {
        if (await LatestAsync(dependent, client, cancellationToken) is not { } latest) return;
        // The uid alone is not enough for an aggregated owner, because its server can claim that of another object.
        var kept = latest.Owners
            .Where(o => owner.IsAggregated ? !OwnerIdentity.Of(owner.Object!).IsNamedBy(o, latest.Namespace) : o.Uid != owner.Uid).ToList();
        if (kept.Count < latest.Owners.Count) await client.KeepOwnersAsync(latest, kept, cancellationToken);
    }
}
