using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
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

    /// <summary>The problems that are found by trying the cluster out, as they are last known.</summary>
    public Func<IReadOnlyList<Problem>> Harms { get; init; } = () => [];

    /// <summary>Runs until cancelled.</summary>
    /// <param name="show">Called once a second.</param>
    public Task RunAsync(Func<ClusterView, CancellationToken, Task> show, CancellationToken cancellationToken) =>
        RunAsync(includesOtherMachines: true, show, cancellationToken);

    /// <summary>The same without the other machines, for the agent that reports to them.</summary>
    public Task RunLocallyAsync(Func<ClusterView, CancellationToken, Task> show, CancellationToken cancellationToken) =>
        RunAsync(includesOtherMachines: false, show, cancellationToken);

    private async Task RunAsync(bool includesOtherMachines, Func<ClusterView, CancellationToken, Task> show,
        CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(Timeout);
        await using var client = cluster.Spec.IsWorker ? null : cluster.Connect();
        var proxy = cluster.Monitor.ProxyMetrics;
        var observers = cluster.Processes.Select(p => new ProcessObserver(p, http, client, time) { ProxyMetrics = proxy }).ToList();
        var loops = new LoopGroup(time);
        foreach (var observer in observers) loops.Add(observer.Spec.Name, observer.RunAsync);
        var watch = cluster.Monitor.Watch(client, includesOtherMachines);
        if (includesOtherMachines) watch ??= new NodeWatch(new InformerFactory(client!, NullLoggerFactory.Instance, time));
        if (watch is not null) loops.Add("rest of the cluster", watch.RunAsync);
        await loops.Add("views", stop => ShowAsync(observers, watch, show, stop)).RunAsync(cancellationToken);
    }

    private async Task ShowAsync(List<ProcessObserver> observers, IViewSource? watch,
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
            var own = observers.Select(o => o.Read(faults) with { Machine = cluster.Plan.MachineName }).ToList();
            var open = connections.Read(own);
            var now = time.GetUtcNow();
            var view = new ClusterView(now, own, open, [], []);
            if (watch is not null) view = watch.Extend(view);
            var processes = view.Processes.ToList();
            var (problems, changes) = timeline.Next(now, processes, Problems.OfNodes(view).Concat(Harms()));
            if (Summarizes && NodeSummary.IsNeeded(processes)) processes.RemoveAll(NodeSummary.IsNode);
            await show(view with { Processes = processes, Problems = problems, Changes = changes }, cancellationToken);
            await Task.Delay(Interval, time, cancellationToken);
        }
    }
}
