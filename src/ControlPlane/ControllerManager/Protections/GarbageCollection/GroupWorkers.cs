using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;

/// <summary>Thrown when a request must be sent by the worker of another queue.</summary>
internal sealed class OtherWorkerException(string group, GroupQueue queue)
    : HttpRequestException($"the request must wait for the worker of the API group {group}")
{
    public GroupQueue Queue => queue;
}

/// <summary>A queue and a worker for each aggregated API group, because its server may never respond. One more worker has the
/// keys that involve several such groups.</summary>
/// <param name="reconcile">Gets a key and the worker's group.</param>
internal sealed class GroupWorkers(Func<string, string, CancellationToken, Task> reconcile, Func<string, string> namespaceOf,
    TimeProvider time, ILogger log)
{
    private const string AnyGroup = "*";
    private readonly ConcurrentDictionary<string, Worker> _workers = new(StringComparer.Ordinal);
    private readonly GroupQueue _severalGroups = new(namespaceOf, time);

    /// <summary>Runs the worker for keys that involve several groups.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        ReconcileLoop.RunAsync(_severalGroups.Keys, 1, (key, token) => reconcile(key, AnyGroup, token), log, cancellationToken);

    /// <summary>Null if the group has no worker. Safe for concurrent use.</summary>
    public WorkQueue<string>? QueueOf(string group) => _workers.GetValueOrDefault(group)?.Queue.Keys;

    public bool Contains(string group) => _workers.ContainsKey(group);

    /// <summary>A key moves at most twice, so each worker can start from the beginning: from a shared worker to that of a group, and from
    /// there to the one for several groups.</summary>
    /// <param name="ownGroup">The group of the calling worker; null for a shared worker.</param>
    /// <exception cref="OtherWorkerException">The group has a worker, and it is not the caller.</exception>
    public void RequireWorker(string group, string? ownGroup)
    {
        if (ownGroup != group && ownGroup != AnyGroup && _workers.GetValueOrDefault(group)?.Queue is { } queue)
            throw new OtherWorkerException(group, ownGroup is null ? queue : _severalGroups);
    }

    /// <summary>Starts the missing workers of these groups, and stops all others. Calls must not overlap.</summary>
    /// <param name="cancellationToken">Stops the new workers.</param>
    /// <returns>The groups whose queues were discarded.</returns>
    public async Task<IReadOnlyList<string>> AdjustAsync(ICollection<string> groups, CancellationToken cancellationToken)
    {
        foreach (var group in groups.Except(_workers.Keys))
        {
            var queue = new GroupQueue(namespaceOf, time);
            var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var running = ReconcileLoop.RunAsync(queue.Keys, 1, (key, token) => reconcile(key, group, token), log, stop.Token);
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

    private sealed record Worker(GroupQueue Queue, CancellationTokenSource Stop, Task Running);
}
