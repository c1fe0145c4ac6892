using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>The decisions of the garbage collector that depend on how far it trusts the servers of aggregated APIs, and their watches.
/// <see cref="NoCollectorGuard"/> has Kubernetes' answers. Thread-safe.</summary>
internal interface ICollectorGuard
{
    /// <summary>Runs the workers of further queues, if there are any, until cancelled.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Called after each discovery, before new resources are monitored.</summary>
    Task DiscoveredAsync(CancellationToken cancellationToken);

    /// <summary>Puts an object that a monitor has reported into the graph.</summary>
    /// <param name="before">The state of it that was reported last, if any.</param>
    GraphWork AddToGraph(PartialObject now, PartialObject? before);

    /// <summary>Called after the work for an object of this API group was queued.</summary>
    /// <exception cref="TooMuchMetadataException">The monitor that reported it must pause.</exception>
    void LimitBacklog(string group);

    /// <summary>The queue in which a node waits to be checked.</summary>
    WorkQueue<string> QueueOf(GraphNode node);

    /// <summary>The queue in which an owner waits for its dependents to be orphaned.</summary>
    WorkQueue<string> OrphaningQueueOf(GraphNode owner);

    /// <summary>Has a key of the shared queue processed, now or by another worker.</summary>
    Task DispatchAsync(string key, CancellationToken cancellationToken);

    /// <summary>Throws if an object that was just read must not be used.</summary>
    void Verify(PartialObject latest);

    /// <summary>Whether an owner that was not found once is absent for all of its dependents.</summary>
    bool IsAbsenceFinal(OwnerIdentity owner);

    /// <summary>Whether the states of its owners decide what happens to this dependent.</summary>
    Task<bool> MayCollectAsync(GraphNode node, PartialObject latest, MetadataClient client, CancellationToken cancellationToken);

    /// <summary>Removes an owner from its dependents, and then its finalizer.</summary>
    Task OrphanDependentsAsync(GraphNode owner, MetadataClient client, CancellationToken cancellationToken);

    /// <summary>The owner with this uid has stopped waiting for that.</summary>
    void StopOrphaning(string uid);
}

/// <summary>As in Kubernetes, all servers are trusted, all work shares the workers, and the graph is taken to be complete.</summary>
internal sealed class NoCollectorGuard(GarbageCollector collector) : ICollectorGuard
{
    public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task DiscoveredAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public GraphWork AddToGraph(PartialObject now, PartialObject? before) => collector.Graph.Upsert(now);

    public void LimitBacklog(string group) { }

    public WorkQueue<string> QueueOf(GraphNode node) => collector.SharedQueue;

    public WorkQueue<string> OrphaningQueueOf(GraphNode owner) => collector.SharedQueue;

    public Task DispatchAsync(string key, CancellationToken cancellationToken) => collector.ProcessAsync(key, _ => { }, cancellationToken);

    public void Verify(PartialObject latest) { }

    public bool IsAbsenceFinal(OwnerIdentity owner) => true;

    public Task<bool> MayCollectAsync(GraphNode node, PartialObject latest, MetadataClient client, CancellationToken cancellationToken) =>
        Task.FromResult(true);

    public Task OrphanDependentsAsync(GraphNode owner, MetadataClient client, CancellationToken cancellationToken) =>
        collector.Worker.AttemptToOrphanAsync(owner.Object!, client, cancellationToken);

    public void StopOrphaning(string uid) { }
}
