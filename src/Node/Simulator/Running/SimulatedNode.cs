using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Pods;
using MiniKube.Node.Simulator.Devices;
using MiniKube.Node.Simulator.Nodes;

namespace MiniKube.Node.Simulator.Running;

/// <summary>What the simulator keeps for one node. It has no timer or worker of its own: all nodes share two queues.</summary>
internal sealed class SimulatedNode : IAsyncDisposable
{
    private readonly Connections _connections;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching = Task.CompletedTask;
    private readonly Lock _gate = new();
    private Task _recording = Task.CompletedTask;
    private EventRecorder? _events;
    private volatile KubeNode? _reported;
    private volatile NodeGpus? _gpus;
    private GpuAssignments? _assignments;

    public SimulatedNode(KubeNode node, string address, Connections connections)
    {
        (Name, Uid, Address, _connections) = (node.Name, node.Uid, address, connections);
        Client = connections.ClientOf(Name);
        if (connections.AllPods is { } shared)
        {
            Watch = shared;
            return;
        }

        var informers = connections.InformersOf(Client);
        Watch = informers.For<Pod>(fieldSelector: $"spec.nodeName={Name}").IndexByNode();
        _watching = informers.RunAsync(_stop.Token);
    }

    public string Name { get; }

    public string Uid { get; }

    public string Address { get; }

    public KubeClient Client { get; }

    /// <summary>May have the pods of other nodes too.</summary>
    public SharedInformer<Pod> Watch { get; }

    public PodAddresses PodAddresses { get; } = new();

    /// <summary>The Node while it is alive and has reported. Its pods make progress only then.</summary>
    public KubeNode? Reported
    {
        get => _reported;
        set => _reported = value;
    }

    /// <summary>Null if the node has none. It changes before the node publishes the change.</summary>
    public NodeGpus? Gpus
    {
        get => _gpus;
        set => _gpus = value;
    }

    public GpuAssignments Assignments => LazyInitializer.EnsureInitialized(ref _assignments, () => new());

    /// <summary>This member and the next four belong to the worker that has the node's key.</summary>
    public Lease? Lease { get; set; }

    /// <summary>By the steady clock.</summary>
    public DateTimeOffset RenewAt { get; set; }

    /// <summary>The version of the node's ResourceSlice that is known to show these GPUs.</summary>
    public (NodeGpus? Gpus, string? Version) Published { get; set; }

    public bool IsDead { get; set; }

    public IReadOnlyList<string> Problems { get; set; } = [];

    public IReadOnlyCollection<Pod> Pods() => Watch.Lister.OnNode(Name);

    /// <summary>The recorder is created with the first event, because most nodes of a large cluster may never have one.</summary>
    public void Record(IKubeObject about, string type, string reason, string message)
    {
        lock (_gate)
        {
            if (_stop.IsCancellationRequested) return;
            if (_events is null)
            {
                _events = new EventRecorder(Client, "kubelet", Name, _connections.Time, _connections.Log);
                _recording = _events.RunAsync(_stop.Token);
            }

            _events.Event(about, type, reason, message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _reported = null;
        await _stop.CancelAsync();
        Task recording;
        lock (_gate) recording = _recording;
        await Task.WhenAll(_watching, recording);
        await Client.DisposeAsync();
        await _connections.CloseAsync(Name);
        _stop.Dispose();
    }
}
