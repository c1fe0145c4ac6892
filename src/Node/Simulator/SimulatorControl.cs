using System.Collections.Concurrent;
using MiniKube.Node.Simulator.Behaviors;

namespace MiniKube.Node.Simulator;

/// <summary>What the host of a simulator can ask and change while it runs. Safe for concurrent use.</summary>
public sealed class SimulatorControl
{
    private readonly TaskCompletionSource _ready = NewSignal();
    private readonly ConcurrentDictionary<string, bool> _isAlive = new(StringComparer.Ordinal);
    private TaskCompletionSource _changed = NewSignal();

    public PodRules Rules { get; } = new();

    /// <summary>Completes when the default StorageClass exists, and all nodes that are not dead are ready.</summary>
    public Task Ready => _ready.Task;

    /// <summary>The number of nodes that have reported, or are dead.</summary>
    public int Nodes => _isAlive.Count;

    public bool Simulates(string node) => _isAlive.ContainsKey(node);

    /// <summary>Waits until the simulator has acted on a new node, or on a change of its annotation.</summary>
    /// <param name="isAlive">Null accepts either state.</param>
    public async Task WaitForNodeAsync(string node, bool? isAlive, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (_isAlive.TryGetValue(node, out var actual) && actual == (isAlive ?? actual)) return;
            await changed.WaitAsync(cancellationToken);
        }
    }

    internal void SetReady() => _ready.TrySetResult();

    /// <param name="isAlive">Null if the node has been deleted.</param>
    internal void Report(string node, bool? isAlive)
    {
        if (isAlive is { } known) _isAlive[node] = known;
        else _isAlive.TryRemove(node, out _);
        Interlocked.Exchange(ref _changed, NewSignal()).SetResult();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
