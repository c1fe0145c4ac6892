using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>Acts on one node of the graph. The graph may be out of date, so the API server is asked before anything is deleted.
/// Thread-safe.</summary>
internal sealed class CollectionWorker(GarbageCollector collector, ICollectorGuard guard, IEventRecorder events, ILogger log)
{
    /// <summary>How often an owner that no watch has reported is requested.</summary>
    public static readonly TimeSpan Unseen = TimeSpan.FromMinutes(1);

    private OwnershipGraph Graph => collector.Graph;

    public Task AttemptToDeleteAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        if (node.IsVirtual) return VerifyAsync(node, client, cancellationToken);
        if (node.WaitsForDependents) return ReleaseOwnerAsync(node, client, cancellationToken);
        return node.Object!.IsBeingDeleted || node.Object.Owners.Count == 0
            ? Task.CompletedTask
            : CollectAsync(node, client, cancellationToken);
    }

    /// <summary>Removes an owner from its dependents in the graph, and then its finalizer.</summary>
    public async Task AttemptToOrphanAsync(PartialObject owner, MetadataClient client, CancellationToken cancellationToken)
    {
        foreach (var dependent in DependentsOf(owner))
            await RemoveReferencesAsync(dependent, (reference, _) => reference.Uid == owner.Uid, client, cancellationToken);
        await RemoveFinalizerAsync(owner, OwnershipGraph.OrphanFinalizer, client, cancellationToken);
    }

    /// <summary>Skips objects outside the owner's namespace. They cannot be dependents, and constant updates of them would delay the
    /// deletion.</summary>
    public IEnumerable<PartialObject> DependentsOf(PartialObject owner) => Graph.DependentsOf(owner.Uid).Select(d => d.Object)
        .OfType<PartialObject>().Where(d => owner.Namespace.Length == 0 || d.Namespace == owner.Namespace);

    /// <param name="isRemoved">Gets each owner reference and the namespace of the dependent.</param>
    public async Task RemoveReferencesAsync(PartialObject dependent, Func<OwnerReference, string, bool> isRemoved, MetadataClient client,
        CancellationToken cancellationToken)
    {
        if (await LatestAsync(dependent, client, cancellationToken) is not { } latest) return;
        var kept = latest.Owners.Where(o => !isRemoved(o, latest.Namespace)).ToList();
        if (kept.Count < latest.Owners.Count) await client.KeepOwnersAsync(latest, kept, cancellationToken);
    }

    /// <summary>The current state of an object. Null if it was deleted or replaced; then it is removed from the graph.</summary>
    public async Task<PartialObject?> LatestAsync(PartialObject known, MetadataClient client, CancellationToken cancellationToken)
    {
        var latest = await client.FindAsync(known.Resource, known.Namespace, known.Name, cancellationToken);
        if (latest is not null) guard.Verify(latest);
        if (latest?.Uid == known.Uid) return latest;
        collector.Gone(known.Resource.GroupResource, known.Uid);
        return null;
    }

    private async Task CollectAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        if (await LatestAsync(node.Object!, client, cancellationToken) is not { IsBeingDeleted: false } latest) return;
        if (!await guard.MayCollectAsync(node, latest, client, cancellationToken)) return;
        ReportOwnerInAnotherNamespace(latest);
        var owners = new List<OwnerState>();
        foreach (var owner in latest.Owners) owners.Add(await StateOfAsync(owner, latest.Namespace, client, cancellationToken));
        var plan = CollectionPlan.For(latest, owners, Graph.HasDependents(node.Uid));
        if (plan.Step == CollectionStep.DropReferences)
        {
            await client.KeepOwnersAsync(latest, plan.Keep, cancellationToken);
        }
        else if (plan.Step == CollectionStep.Delete)
        {
            var (resource, name) = (latest.Resource.GroupResource.ToString(), $"{latest.Namespace}/{latest.Name}");
            log.Collecting(resource, name, plan.Propagation);
            await client.DeleteAsync(latest, plan.Propagation, cancellationToken);
        }
    }

    /// <summary>Handles an owner that no watch has reported. It may be new, of an unknown kind, or may never have existed. It is requested
    /// again until it is reported, because an owner that was created and deleted while a watch was broken is never reported.</summary>
    private async Task VerifyAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        var state = await StateOfAsync(node.Reference!, node.ReferenceNamespace, client, cancellationToken);
        if (state == OwnerState.Absent) collector.Enqueue(Graph.RemoveVirtual(node.Uid));
        else guard.QueueOf(node).AddAfter(node.Uid, Unseen);
    }

    /// <summary>Removes the foreground deletion finalizer from an owner once no dependent blocks it.</summary>
    private async Task ReleaseOwnerAsync(GraphNode node, MetadataClient client, CancellationToken cancellationToken)
    {
        if (Graph.CanRelease(node.Uid))
            await RemoveFinalizerAsync(node.Object!, OwnershipGraph.ForegroundFinalizer, client, cancellationToken);
    }

    private async Task RemoveFinalizerAsync(PartialObject owner, string finalizer, MetadataClient client,
        CancellationToken cancellationToken)
    {
        if (await LatestAsync(owner, client, cancellationToken) is { } latest && latest.Finalizers.Contains(finalizer))
            await client.RemoveFinalizerAsync(latest, finalizer, cancellationToken);
    }

    private void ReportOwnerInAnotherNamespace(PartialObject dependent)
    {
        var ns = dependent.Namespace;
        var owner = dependent.Owners.FirstOrDefault(o => Graph.Find(o.Uid)?.Object is { Namespace: not "" and var other } && other != ns);
        if (owner is null) return;
        events.Event(dependent, "Warning", "OwnerRefInvalidNamespace",
            $"ownerRef [{owner.ApiVersion}/{owner.Kind}, namespace: {ns}, name: {owner.Name}, uid: {owner.Uid}] "
            + $"does not exist in namespace \"{ns}\"");
    }

    private async Task<OwnerState> StateOfAsync(OwnerReference owner, string ns, MetadataClient client, CancellationToken cancellationToken)
    {
        if (collector.Absent.Contains(owner, ns)) return OwnerState.Absent;
        // If the server does not know the kind, or cannot describe it now, the dependents are left alone.
        if (collector.Monitors.Resources.ForKind(owner.ApiVersion, owner.Kind) is not { } resource) return OwnerState.Solid;
        // A cluster-scoped dependent cannot have an owner in a namespace, and kinds such as Binding cannot be read.
        if ((resource.Namespaced && ns.Length == 0) || !resource.Can("get")) return OwnerState.Solid;
        var latest = await client.FindAsync(resource, ns, owner.Name, cancellationToken);
        if (latest?.Uid != owner.Uid)
        {
            collector.RememberAbsent(OwnerIdentity.Of(owner, resource.Namespaced ? ns : ""));
            return OwnerState.Absent;
        }

        return latest.IsBeingDeleted && latest.Finalizers.Contains(OwnershipGraph.ForegroundFinalizer)
            ? OwnerState.WaitsForDependents
            : OwnerState.Solid;
    }
}
