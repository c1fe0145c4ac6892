using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Watches a local cluster, and changes nothing. It does not need the API, so it also explains a cluster in which nothing
/// works.</summary>
public sealed class ClusterObserver(LocalCluster cluster, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>A process that takes longer to respond is reported as not responding.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <summary>Whether views leave out the simulated nodes if there are more than <see cref="NodeSummary.MaxListed"/>. Their problems
    /// and changes are then combined.</summary>
    public bool Summarizes { get; init; }

    /// <summary>Runs until cancelled.</summary>
    /// <param name="show">Called once a second.</param>
    public Task RunAsync(Func<ClusterView, CancellationToken, Task> show, CancellationToken cancellationToken) =>
        RunAsync(cluster.Spec.Machine is null ? null : new MachineWatch(cluster, time), show, cancellationToken);

    /// <summary>The same without the other machines, for the agent that reports to them.</summary>
    public Task RunLocallyAsync(Func<ClusterView, CancellationToken, Task> show, CancellationToken cancellationToken) =>
        RunAsync(null, show, cancellationToken);

    private async Task RunAsync(MachineWatch? machines, Func<ClusterView, CancellationToken, Task> show,
        CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(Timeout);
        await using var client = cluster.Spec.Machine is { IsControlPlane: false } ? null : cluster.Connect();
        var proxy = cluster.Spec.Machine is { } machine ? new Uri($"http://{machine.Address}:10249/metrics") : null;
        var observers = cluster.Processes.Select(p => new ProcessObserver(p, http, client, time) { ProxyMetrics = proxy }).ToList();
        var loops = new LoopGroup(time);
        foreach (var observer in observers) loops.Add(observer.Spec.Name, observer.RunAsync);
        if (machines is not null) loops.Add("machines", machines.RunAsync);
        var informers = cluster.Spec.Simulation is null ? null : new InformerFactory(client!, NullLoggerFactory.Instance, time);
        var nodes = informers?.For<Node, Node>(SimulatedNodes.Essentials).Lister;
        if (informers is not null) loops.Add("simulated nodes", informers.RunAsync);
        await loops.Add("views", stop => ShowAsync(observers, machines, nodes, show, stop)).RunAsync(cancellationToken);
    }

    private async Task ShowAsync(List<ProcessObserver> observers, MachineWatch? watch, ILister<Node>? simulated,
        Func<ClusterView, CancellationToken, Task> show, CancellationToken cancellationToken)
    {
        var connections = new ConnectionReader(cluster);
        var timeline = new Timeline { Summarizes = Summarizes };
        // The first view is what all changes are relative to, so it has to be complete.
        await Task.WhenAll(observers.Select(o => o.FirstReading).Append(watch?.FirstReading ?? Task.CompletedTask))
            .WaitAsync(cancellationToken);
        while (true)
        {
            var faults = cluster.Faults.Read();
            var processes = observers.Select(o => o.Read(faults) with { Machine = cluster.Spec.Machine?.Name ?? "" }).ToList();
            var hostResponds = Problems.Responds(processes[0]);
            processes.AddRange(SimulatedNodes.InOrder(simulated?.List() ?? []).Select(node => SimulatedNodes.StatusOf(node, hostResponds)));
            var open = connections.Read(processes);
            var machines = watch?.Read(processes, open) ?? [];
            if (machines.Count > 0)
                (processes, open) = ([.. machines.SelectMany(m => m.Processes)], MachineProcesses.Connections(machines));
            var now = time.GetUtcNow();
            var (problems, changes) = timeline.Next(now, processes);
            if (Summarizes && NodeSummary.IsNeeded(processes)) processes.RemoveAll(NodeSummary.IsNode);
            await show(new ClusterView(now, processes, open, problems, changes) { Machines = machines }, cancellationToken);
            await Task.Delay(Interval, time, cancellationToken);
        }
    }
}
