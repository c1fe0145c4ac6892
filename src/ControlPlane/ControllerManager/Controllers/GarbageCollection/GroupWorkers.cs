using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>Thrown when a request must be sent by the worker of another queue.</summary>
internal sealed class OtherWorkerException(string group, WorkQueue<string> queue)
    : HttpRequestException($"the request must wait for the worker of the API group {group}")
{
    public WorkQueue<string> Queue => queue;
}

/// <summary>What the workers of aggregated API groups have done for a key. Without it, a key that involves two groups would move between
/// their workers forever. Safe for concurrent use.</summary>
internal sealed class GroupProgress(long started)
{
    private readonly ConcurrentDictionary<(string, string, string, string), OwnerState> _owners = new(concurrencyLevel: 1, capacity: 1);
    private readonly ConcurrentDictionary<(string, string), bool> _orphaned = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>When the first attempt started, from <see cref="TimeProvider.GetTimestamp"/>.</summary>
    public long Started => started;

    /// <summary>Returns null if the owner has not been looked up yet.</summary>
    public OwnerState? StateOf(OwnerReference owner) => _owners.TryGetValue(KeyOf(owner), out var state) ? state : null;

    public void Add(OwnerReference owner, OwnerState state) => _owners[KeyOf(owner)] = state;

    public bool IsOrphaned(PartialObject dependent) => _orphaned.ContainsKey((dependent.Resource.Group, dependent.Uid));

    public void AddOrphaned(PartialObject dependent) => _orphaned[(dependent.Resource.Group, dependent.Uid)] = true;

    private static (string, string, string, string) KeyOf(OwnerReference owner) => (owner.ApiVersion, owner.Kind, owner.Name, owner.Uid);
}

/// <summary>A queue and a worker for each aggregated API group, because its server may never respond.</summary>
/// <param name="reconcile">Gets a key and the worker's group.</param>
internal sealed class GroupWorkers(Func<string, string, CancellationToken, Task> reconcile, Func<string, string> namespaceOf,
    TimeProvider time, ILogger log)
{
    private readonly ConcurrentDictionary<string, Worker> _workers = new(StringComparer.Ordinal);

    /// <summary>Null if the group has no worker. Safe for concurrent use.</summary>
    public WorkQueue<string>? QueueOf(string group) => _workers.GetValueOrDefault(group)?.Queue;

    public bool Contains(string group) => _workers.ContainsKey(group);

    /// <param name="ownGroup">The group of the calling worker; null for a shared worker.</param>
    /// <exception cref="OtherWorkerException">The group has a worker, and it is not the caller.</exception>
    public void RequireWorker(string group, string? ownGroup)
    {
        if (group != ownGroup && QueueOf(group) is { } queue) throw new OtherWorkerException(group, queue);
    }

    /// <summary>Starts the missing workers of these groups, and stops all others. Calls must not overlap.</summary>
    /// <param name="cancellationToken">Stops the new workers.</param>
    /// <returns>The groups whose queues were discarded.</returns>
    public async Task<IReadOnlyList<string>> AdjustAsync(ICollection<string> groups, CancellationToken cancellationToken)
    {
        foreach (var group in groups.Except(_workers.Keys))
        {
            var queue = new WorkQueue<string>(time, groupOf: namespaceOf);
            var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var running = ReconcileLoop.RunAsync(queue, 1, (key, token) => reconcile(key, group, token), log, stop.Token);
            _workers[group] = new Worker(queue, stop, running);
        }

        var removed = _workers.Keys.Except(groups).ToList();
        foreach (var group in removed)
        {
            if (!_workers.TryRemove(group, out var worker)) continue;
            await worker.Stop.CancelAsync();
            await worker.Running;
            worker.Stop.Dispose();
        }

        return removed;
    }

    private sealed record Worker(WorkQueue<string> Queue, CancellationTokenSource Stop, Task Running);
}
