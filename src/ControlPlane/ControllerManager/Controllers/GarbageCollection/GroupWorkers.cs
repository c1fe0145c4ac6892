using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>A queue and a worker for each aggregated API group, because its server may never respond.</summary>
internal sealed class GroupWorkers(Func<string, CancellationToken, Task> reconcile, Func<string, string> namespaceOf, TimeProvider time,
    ILogger log)
{
    private readonly ConcurrentDictionary<string, Worker> _workers = new(StringComparer.Ordinal);

    /// <summary>Null if the group has no worker. Safe for concurrent use.</summary>
    public WorkQueue<string>? QueueOf(string group) => _workers.GetValueOrDefault(group)?.Queue;

    /// <summary>Starts the missing workers of these groups, and stops all others. Calls must not overlap.</summary>
    /// <param name="cancellationToken">Stops the new workers.</param>
    /// <returns>The groups whose queues were discarded.</returns>
    public async Task<IReadOnlyList<string>> AdjustAsync(ICollection<string> groups, CancellationToken cancellationToken)
    {
        foreach (var group in groups.Except(_workers.Keys))
        {
            var queue = new WorkQueue<string>(time, groupOf: namespaceOf);
            var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            _workers[group] = new Worker(queue, stop, ReconcileLoop.RunAsync(queue, 1, reconcile, log, stop.Token));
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
