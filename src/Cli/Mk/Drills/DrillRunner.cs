using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Cli.Mk.Drills.Report;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Drills;

/// <summary>Runs a drill from a healthy cluster to a healthy cluster, under load, and judges it.</summary>
public sealed class DrillRunner(LocalCluster cluster, KubeClient client, TextWriter output, TimeProvider time) : IAsyncDisposable
{
    /// <summary>How long the load runs before the first fault and after the last repair, for comparison.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(3);

    private readonly DrillWorkload _workload = new(client, cluster.Plan.Network, time);
    private readonly ClusterHealth _health = new(cluster, client, time);
    private bool _hasBegun;

    /// <summary>Gets each step at the time when it is printed.</summary>
    public Action<Drill, TimelineEvent>? Progress { get; init; }

    /// <exception cref="CommandException">The cluster is not healthy, or cannot be repaired.</exception>
    public async Task<DrillReport> RunAsync(Drill drill, CancellationToken cancellationToken)
    {
        await output.WriteLineAsync(DrillText.Introduction(drill), CancellationToken.None);
        await _health.RequireAsync("a drill", cancellationToken);
        _hasBegun = true;
        var service = await _workload.EnsureAsync(cancellationToken);
        var before = await PodAudit.ReadAsync(client, cancellationToken);
        var startedAt = time.GetUtcNow();
        var timeline = new Timeline(time, e =>
        {
            output.WriteLine(DrillText.Line(e));
            Progress?.Invoke(drill, e);
        });
        await using var load = new SteadyLoad(cluster, service, drill.Watches, timeline, time);
        timeline.Add(EventKind.Load, $"clients write, read and use a Service; {drill.Watches} of them watch");
        var run = new DrillRun(cluster, client, load, timeline, time, cancellationToken);
        await run.StayAsync(Calm);
        await StepsAsync(drill, run, timeline);
        await _health.WaitAsync(cancellationToken);
        timeline.Add(EventKind.Healthy, $"all {cluster.Processes.Count} processes and {cluster.Plan.NodeNumbers.Count} nodes");
        await run.StayAsync(Calm);
        var duration = timeline.Now;
        var result = await load.StopAsync(client, cancellationToken);
        var requests = load.Requests.ToList();
        return new DrillReport
        {
            Name = drill.Name,
            Title = drill.Title,
            Expected = drill.Expected,
            StartedAt = startedAt,
            Duration = duration,
            Events = timeline.Events,
            Load = result,
            Served = ServedRequests.Of(requests),
            Requests = requests,
            RestartedPods = PodAudit.Compare(before, await PodAudit.ReadAsync(client, cancellationToken), run.LostNodes),
        };
    }

    public async ValueTask DisposeAsync()
    {
        if (_hasBegun) await _workload.DeleteAsync();
    }

    /// <summary>The first step that fails ends the steps, because the following ones depend on it.</summary>
    private async Task StepsAsync(Drill drill, DrillRun run, Timeline timeline)
    {
        try
        {
            await drill.RunAsync(run);
        }
        catch (Exception e) when (e is MissedException or ClusterException)
        {
            run.CancellationToken.ThrowIfCancellationRequested();
            timeline.Add(EventKind.Missed, e.Message);
        }
        finally
        {
            // Also after an interruption: a drill leaves nothing broken.
            if (run.CancellationToken.IsCancellationRequested) await output.WriteLineAsync("\nInterrupted. Repairing the cluster…",
                CancellationToken.None);
            await _health.RepairAsync();
        }
    }
}
