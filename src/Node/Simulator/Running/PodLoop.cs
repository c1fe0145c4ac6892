using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Devices;
using MiniKube.Node.Simulator.Pods;

namespace MiniKube.Node.Simulator.Running;

/// <summary>Performs the steps of the pods of all nodes. A pod at rest costs nothing but its place in the cache.</summary>
internal sealed class PodLoop
{
    private readonly Connections _connections;
    private readonly SimulatorControl _control;
    private readonly ConcurrentDictionary<string, SimulatedNode> _nodes;
    private readonly ReferencedObjects _objects;
    private readonly WorkQueue<PodKey> _queue;

    /// <summary>Only for pods whose last step had timers or notices.</summary>
    private readonly ConcurrentDictionary<PodKey, Memory> _memories = new();

    /// <summary>The pods that may be waiting for an object, with their namespaces.</summary>
    private readonly ConcurrentDictionary<PodKey, string> _waiting = new();

    public PodLoop(Connections connections, SimulatorControl control, ConcurrentDictionary<string, SimulatedNode> nodes)
    {
        (_connections, _control, _nodes) = (connections, control, nodes);
        _queue = new WorkQueue<PodKey>(connections.Time, RetryBackoff.Default with { Longest = TimeSpan.FromSeconds(10) });
        _objects = new ReferencedObjects(connections.Informers, ObjectChanged);
        if (connections.AllPods is { } shared) Follow(shared);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _control.Rules.Changed += RuleChanged;
        try
        {
            await ReconcileLoop.RunAsync(_queue, _connections.Workers, ReconcileAsync, _connections.Log, cancellationToken);
        }
        finally
        {
            _control.Rules.Changed -= RuleChanged;
        }
    }

    public void Follow(SharedInformer<Pod> pods) => pods.AddHandler(Enqueue, (_, pod) => Enqueue(pod), pod =>
    {
        _queue.CancelDelay(KeyOf(pod));
        Enqueue(pod);
    });

    public void EnqueuePodsOf(SimulatedNode node)
    {
        foreach (var pod in node.Pods()) Enqueue(pod);
    }

    private static PodKey KeyOf(Pod pod) => new(pod.Spec?.NodeName ?? "", pod.Key);

    private void Enqueue(Pod pod) => _queue.Add(KeyOf(pod));

    private void RuleChanged(PodRule rule)
    {
        foreach (var pod in _nodes.Values.SelectMany(node => node.Pods()).Where(rule.Selects)) Enqueue(pod);
    }

    private void ObjectChanged(IKubeObject changed)
    {
        foreach (var (key, ns) in _waiting)
        {
            if (ns == changed.Namespace) _queue.Add(key);
        }
    }

    private async Task ReconcileAsync(PodKey key, CancellationToken cancellationToken)
    {
        var node = _nodes.GetValueOrDefault(key.Node);
        if (node?.Watch.Lister.Get(key.Pod) is not { } pod || pod.Spec?.NodeName != key.Node || node.Reported is not { } reported)
        {
            _memories.TryRemove(key, out _);
            _waiting.TryRemove(key, out _);
            return;
        }

        // Until the first list is complete, the addresses of other pods would seem to be free.
        await node.Watch.WaitForSyncAsync(cancellationToken);
        if (!pod.IsTerminal && PodReferences.Any(pod))
        {
            _waiting[key] = pod.Namespace;
            await _objects.SyncAsync(cancellationToken);
        }

        var devices = PodPlan.NeedsDevices(pod) ? await DevicesAsync(node, pod, cancellationToken) : PodDevices.None;
        var memory = _memories.GetValueOrDefault(key) is { } known && known.Uid == pod.Uid ? known : null;
        var facts = new PodFacts(pod, PodBehavior.Of(pod, _control.Rules.All), _objects, node.Address, _connections.Time.GetUtcNow())
        {
            Addresses = PodPlan.NeedsAddresses(pod) ? node.PodAddresses.Reserve(pod, reported, node.Pods) : [],
            Devices = devices,
            Gpus = node.Gpus,
        };
        _control.NoteUsage(facts.Behavior.Settings);
        var step = PodPlan.Next(memory is null ? facts : facts with { Timers = memory.Timers });
        Record(node, pod, step.Notices.Except(memory?.Notices ?? []));
        Remember(key, pod, step);
        if (step.WakeAt is { } due) _queue.AddAfter(key, due - facts.Now);
        await WriteAsync(node, pod, step, cancellationToken);
    }

    /// <summary>Reads claims from the API server, as a kubelet does, because a cache could be behind the binding of the pod.</summary>
    private async ValueTask<PodDevices> DevicesAsync(SimulatedNode node, Pod pod, CancellationToken cancellationToken)
    {
        var devices = node.Gpus is { } gpus ? node.Assignments.Reserve(pod, gpus, node.Pods) : PodDevices.None;
        if (pod is { Spec.ResourceClaims: null or [], Status.ExtendedResourceClaimStatus: null }) return devices;
        var claims = new Dictionary<string, ResourceClaim?>(StringComparer.Ordinal);
        foreach (var name in DeviceClaims.NamesOf(pod))
            claims[name] = await _connections.Own.Resource<ResourceClaim>().FindAsync(pod.Namespace, name, cancellationToken);
        return devices.With(pod, claims);
    }

    private void Remember(PodKey key, Pod pod, PodStep step)
    {
        if (step.Notices.Count == 0) _waiting.TryRemove(key, out _);
        if (step.Notices.Count + step.Timers.Count == 0) _memories.TryRemove(key, out _);
        else _memories[key] = new Memory(pod.Uid, step.Timers, step.Notices);
    }

    /// <summary>The status is written only over the version that it was computed from.</summary>
    private static async Task WriteAsync(SimulatedNode node, Pod pod, PodStep step, CancellationToken cancellationToken)
    {
        var pods = node.Client.Resource<Pod>();
        try
        {
            if (step.Status is { } status)
            {
                await pods.WriteStatusAsync(pod with { ApiVersion = "v1", Kind = "Pod", Status = status }, cancellationToken);
                Record(node, pod, step.Events);
            }
            else if (step.Deletes)
            {
                var options = new DeleteOptions { GracePeriodSeconds = 0, Preconditions = new Preconditions { Uid = pod.Uid } };
                await pods.DeleteAsync(pod.Namespace, pod.Name, options, cancellationToken);
            }
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // The pod is gone.
        }
    }

    private static void Record(SimulatedNode node, Pod pod, IEnumerable<PodEvent> events)
    {
        foreach (var (type, reason, message, part) in events)
            node.Record(part is null ? pod : new ObjectPart(pod, part), type, reason, message);
    }

    private readonly record struct PodKey(string Node, string Pod)
    {
        public override string ToString() => Pod;
    }

    private sealed record Memory(string Uid, Dictionary<string, DateTimeOffset> Timers, List<PodEvent> Notices);
}
