using System.Collections.Concurrent;
using System.Globalization;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Nodes;

namespace MiniKube.Node.Simulator.Running;

/// <summary>Registers the nodes, and keeps every Node of the pool alive. The keys of its queue are the names of nodes.</summary>
internal sealed class NodeLoop
{
    private const int Workers = 16;

    private readonly SimulatorOptions _options;
    private readonly Connections _connections;
    private readonly SimulatorControl _control;
    private readonly PodLoop _pods;
    private readonly NodePlan _plan;
    private readonly GpuSlices _slices;
    private readonly NodeAddresses _addresses;
    private readonly SharedInformer<KubeNode> _watch;
    private readonly WorkQueue<string> _queue;
    private readonly ConcurrentDictionary<string, SimulatedNode> _nodes;

    /// <param name="nodes">This loop fills it, and the loop of the pods reads it.</param>
    public NodeLoop(SimulatorOptions options, Connections connections, SimulatorControl control, PodLoop pods,
        ConcurrentDictionary<string, SimulatedNode> nodes)
    {
        (_options, _connections, _control, _pods, _nodes) = (options, connections, control, pods, nodes);
        (_plan, _addresses) = (new NodePlan(options), new NodeAddresses(options));
        _queue = new WorkQueue<string>(connections.Time, RetryBackoff.Default with { Longest = options.LeaseInterval });
        _watch = connections.Informers.For<KubeNode>(labelSelector: $"{SimulatorKeys.Pool}={options.Pool}", startsCurrent: true);
        _watch.AddHandler(Changed, (_, node) => Changed(node), node => _queue.Add(node.Name));
        _slices = new GpuSlices(options, connections, name => _queue.Add(name));
    }

    private DateTimeOffset Now => _connections.Time.GetUtcNow();

    /// <summary>Registers the nodes that are missing, and waits until all nodes of the pool have reported.</summary>
    /// <exception cref="ConfigurationException">The API server refuses a node.</exception>
    public async Task RegisterAsync(CancellationToken cancellationToken)
    {
        await _slices.InstallAsync(cancellationToken);
        await _watch.WaitForSyncAsync(cancellationToken);
        string[] known = [.. _watch.Lister.List().Select(node => node.Name)];
        var names = Enumerable.Range(1, _options.Nodes).Select(n => string.Create(CultureInfo.InvariantCulture, $"{_options.Pool}-{n}"));
        string[] missing = [.. names.Except(known, StringComparer.Ordinal)];
        var wanted = missing.Select(name => _plan.New(name, _addresses.NewAddress(), _addresses.NewPodCidrs(), Now));
        var limits = new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(wanted, limits, CreateAsync);
        foreach (var name in known.Concat(missing)) await _control.WaitForNodeAsync(name, isAlive: null, cancellationToken);
        _connections.Log.Simulating(known.Length + missing.Length, _options.Pool);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await _watch.WaitForSyncAsync(cancellationToken);
        await ReconcileLoop.RunAsync(_queue, _connections.Workers, ReconcileAsync, _connections.Log, cancellationToken);
    }

    private void Changed(KubeNode node)
    {
        _addresses.Occupy(node);
        _queue.Add(node.Name);
    }

    private async ValueTask CreateAsync(KubeNode node, CancellationToken cancellationToken)
    {
        await using var client = _connections.ClientOf(node.Name);
        try
        {
            await client.Resource<KubeNode>().CreateAsync(node, cancellationToken);
        }
        catch (StatusException e)
        {
            throw new ConfigurationException(e.IsAlreadyExists
                ? $"the node {node.Name} exists, and does not have the label {SimulatorKeys.Pool}={_options.Pool}"
                : $"cannot register the node {node.Name}: {e.Message}");
        }
    }

    private async Task ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        var node = _watch.Lister.Get(name);
        if (_nodes.TryGetValue(name, out var old) && old.Uid != node?.Uid && _nodes.TryRemove(name, out _))
        {
            _control.Report(name, isAlive: null);
            await old.DisposeAsync();
        }

        await (node is null ? _slices.WithdrawAsync(name, cancellationToken) : KeepAliveAsync(name, node, cancellationToken));
    }

    private async Task KeepAliveAsync(string name, KubeNode node, CancellationToken cancellationToken)
    {
        var simulated = _nodes.GetValueOrDefault(name) ?? Add(node);
        ReadAnnotations(simulated, node);
        if (simulated.IsDead)
        {
            simulated.Reported = null;
            _control.Report(name, isAlive: false);
            return;
        }

        var (wasReported, earlierGpus) = (simulated.Reported is not null, simulated.Gpus);
        simulated.Gpus = _plan.GpusOf(node);
        if (wasReported && simulated.Gpus != earlierGpus) _pods.EnqueuePodsOf(simulated);
        simulated.Reported = node = await RemoveTaintAsync(await ReportAsync(simulated, node, cancellationToken), cancellationToken);
        if (!wasReported) _pods.EnqueuePodsOf(simulated);
        try
        {
            if (simulated.Gpus is { } gpus && await _slices.PublishAsync(simulated, node, gpus, cancellationToken))
                _control.ReportGpus(gpus);
        }
        finally
        {
            // A node stays alive even if its slice is refused.
            if (!wasReported) _control.Report(name, isAlive: true);
            await RenewAsync(simulated, node, cancellationToken);
        }
    }

    private SimulatedNode Add(KubeNode node)
    {
        var simulated = new SimulatedNode(node, node.InternalIPs.FirstOrDefault() ?? _addresses.NewAddress(), _connections);
        if (simulated.Watch != _connections.AllPods) _pods.Follow(simulated.Watch);
        return _nodes[node.Name] = simulated;
    }

    private void ReadAnnotations(SimulatedNode simulated, KubeNode node)
    {
        string[] problems = [.. _plan.Problems(node)];
        foreach (var problem in problems.Except(simulated.Problems, StringComparer.Ordinal))
            simulated.Record(node, "Warning", "InvalidSimulatorAnnotation", problem);
        simulated.Problems = problems;
        if (simulated.IsDead == NodePlan.IsDead(node)) return;
        (simulated.IsDead, simulated.RenewAt) = (!simulated.IsDead, default);
        if (simulated.IsDead) _connections.Log.Died(node.Name);
        else _connections.Log.Revived(node.Name);
    }

    private async Task<KubeNode> ReportAsync(SimulatedNode simulated, KubeNode node, CancellationToken cancellationToken)
    {
        if (ReferenceEquals(node, simulated.Reported)) return node;
        var wanted = _plan.Reported(node, simulated.Address, Now);
        if (Same(wanted.Labels, node.Labels) && Same(wanted.Annotations, node.Annotations) && Statuses.Same(node.Status, wanted.Status!))
            return node;
        var written = await simulated.Client.Resource<KubeNode>().UpdateStatusAsync(wanted, cancellationToken);
        if (!node.IsReady) simulated.Record(node, "Normal", "NodeReady", $"Node {node.Name} status is now: NodeReady");
        return written;

        static bool Same(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
            a.Count == b.Count && a.All(pair => b.GetValueOrDefault(pair.Key) == pair.Value);
    }

    /// <summary>A node may not change its own taints, so the simulator does it.</summary>
    private async Task<KubeNode> RemoveTaintAsync(KubeNode node, CancellationToken cancellationToken)
    {
        if (!_options.RemoveNotReadyTaint || node.Spec?.Taints is not { } taints || !taints.Any(IsNotReady)) return node;
        var wanted = node with { Spec = node.Spec with { Taints = [.. taints.Where(taint => !IsNotReady(taint))] } };
        return await _connections.Own.Resource<KubeNode>().UpdateAsync(wanted, cancellationToken);

        static bool IsNotReady(Taint taint) => taint is { Key: Taints.NotReady, Effect: Taints.NoSchedule };
    }

    private async Task RenewAsync(SimulatedNode simulated, KubeNode node, CancellationToken cancellationToken)
    {
        var now = _connections.Time.GetSteadyNow();
        if (simulated.RenewAt <= now)
        {
            var leases = simulated.Client.Resource<Lease>(ObjectReader.Default);
            // Nodes that start together would otherwise renew together for ever, and delay other requests each time.
            var spread = simulated.RenewAt == default ? 0.5 + Random.Shared.NextDouble() : 1;
            var held = simulated.Lease ?? await leases.FindAsync(NodePlan.LeaseNamespace, node.Name, cancellationToken);
            var renewed = NodePlan.Renewed(held, node, Now);
            simulated.Lease = null; // It is read again if the write fails.
            var written = held is null
                ? await leases.CreateAsync(renewed, cancellationToken)
                : await leases.UpdateAsync(renewed, cancellationToken);
            simulated.Lease = new Lease { Metadata = written.Metadata };
            simulated.RenewAt = now + (_options.LeaseInterval * spread);
        }

        _queue.AddAfter(node.Name, simulated.RenewAt - _connections.Time.GetSteadyNow());
    }
}
