using System.Collections.Concurrent;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Devices;

namespace MiniKube.Node.Simulator.Running;

/// <summary>What the host of a simulator can ask and change while it runs. Safe for concurrent use.</summary>
public sealed class SimulatorControl
{
    private readonly TaskCompletionSource _ready = NewSignal();
    private readonly ConcurrentDictionary<string, bool> _isAlive = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, NodeGpus> _gpus = new(StringComparer.Ordinal);
    private TaskCompletionSource _changed = NewSignal();

    public SimulatorControl() => Rules.Changed += rule => NoteUsage(rule.Settings);

    /// <summary>Is raised whenever the simulator sees a rule or a pod that declares a usage of CPU or memory.</summary>
    public event EventHandler? UsageDeclared;

    public PodRules Rules { get; } = new();

    /// <summary>Completes when the default StorageClass exists, and all nodes that are not dead are ready.</summary>
    public Task Ready => _ready.Task;

    /// <summary>The number of nodes that have reported, or are dead.</summary>
    public int Nodes => _isAlive.Count;

    public bool Simulates(string node) => _isAlive.ContainsKey(node);

    public bool IsAlive(string node) => _isAlive.GetValueOrDefault(node);

    /// <summary>What the annotations of a pod and the current rules say that one of its containers shows.</summary>
    public ContainerOutput OutputOf(Pod pod, string container) =>
        PodBehavior.Of(pod, Rules.All).For(container, pod.Spec?.Containers.Any(c => c.Name == container) == true).Output;

    /// <summary>Why some annotations or rules have no effect on a pod.</summary>
    public IReadOnlyList<string> ProblemsOf(Pod pod) => PodBehavior.Of(pod, Rules.All).Problems;

    /// <summary>Waits until the simulator has acted on a new node, or on a change of its annotation.</summary>
    /// <param name="isAlive">Null accepts either state.</param>
    public Task WaitForNodeAsync(string node, bool? isAlive, CancellationToken cancellationToken) =>
        WaitAsync(() => _isAlive.TryGetValue(node, out var actual) && actual == (isAlive ?? actual), cancellationToken);

    /// <summary>Waits until a node has published this state of a GPU. A dead node publishes nothing, and is not waited for.</summary>
    public Task WaitForGpuAsync(string node, int index, bool hasFailed, CancellationToken cancellationToken) =>
        WaitAsync(() => !IsAlive(node) || _gpus.GetValueOrDefault(node)?.IsHealthy(index) == !hasFailed, cancellationToken);

    internal void ReportGpus(NodeGpus gpus)
    {
        if (_gpus.GetValueOrDefault(gpus.Node) == gpus) return;
        _gpus[gpus.Node] = gpus;
        Interlocked.Exchange(ref _changed, NewSignal()).SetResult();
    }

    internal void NoteUsage(IReadOnlyList<BehaviorSetting> settings)
    {
        if (settings.Any(setting => setting.IsUsage)) UsageDeclared?.Invoke(this, EventArgs.Empty);
    }

    internal void SetReady() => _ready.TrySetResult();

    /// <param name="isAlive">Null if the node has been deleted.</param>
    internal void Report(string node, bool? isAlive)
    {
        if (isAlive is { } known) _isAlive[node] = known;
        else _isAlive.TryRemove(node, out _);
        if (isAlive is null) _gpus.TryRemove(node, out _);
        Interlocked.Exchange(ref _changed, NewSignal()).SetResult();
    }

    private async Task WaitAsync(Func<bool> isDone, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (isDone()) return;
            await changed.WaitAsync(cancellationToken);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
