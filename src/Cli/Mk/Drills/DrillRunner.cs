using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Cli.Mk.Drills.Report;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Drills;

/// <summary>Runs a drill from a healthy cluster to a healthy cluster, under load, and judges it.</summary>
public sealed class DrillRunner(LocalCluster cluster, KubeClient client, TextWriter output, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan RepairLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the load runs before the first fault and after the last repair, for comparison.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(3);

    private readonly DrillWorkload _workload = new(client, cluster.Spec.Network, time);
    private bool _hasBegun;

    /// <summary>Gets each step at the time when it is printed.</summary>
    public Action<Drill, TimelineEvent>? Progress { get; init; }

    /// <exception cref="CommandException">The cluster is not healthy, or cannot be repaired.</exception>
    public async Task<DrillReport> RunAsync(Drill drill, CancellationToken cancellationToken)
    {
        await output.WriteLineAsync(DrillText.Introduction(drill));
        await RequireHealthyAsync(cancellationToken);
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
        await RecoveryAsync(timeline, cancellationToken);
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
            if (run.CancellationToken.IsCancellationRequested) await output.WriteLineAsync("\nInterrupted. Repairing the cluster…");
            await RepairAsync();
        }
    }

    /// <summary>Health checks get time, because the machine may be busy. What a user has broken is reported at once.</summary>
    private async Task RequireHealthyAsync(CancellationToken cancellationToken)
    {
        var isBroken = cluster.Faults.Read().Count > 0 || cluster.Processes.Any(p => p.Find() is not { IsPaused: false });
        var problems = await LastingProblemsAsync(isBroken ? TimeSpan.Zero : RepairLimit, cancellationToken);
        if (problems.Count > 0)
            throw new CommandException(
                $"a drill needs a healthy cluster; repair it with `mk up` first:\n  {string.Join("\n  ", problems)}");
    }

    /// <summary>Ends all faults, and starts what is not running.</summary>
    private async Task RepairAsync()
    {
        foreach (var process in cluster.Processes) process.Resume();
        // First, because a member of the store must not be started without its disk.
        await cluster.Faults.HealAsync(null, CancellationToken.None);
        foreach (var process in cluster.Processes) await process.StartAsync(CancellationToken.None);
    }

    /// <summary>Waits until every process and node is healthy.</summary>
    private async Task RecoveryAsync(Timeline timeline, CancellationToken cancellationToken)
    {
        if (await LastingProblemsAsync(RepairLimit, cancellationToken) is { Count: > 0 } problems)
            throw new CommandException($"the cluster does not recover:\n  {string.Join("\n  ", problems)}");
        timeline.Add(EventKind.Healthy, $"all {cluster.Processes.Count} processes and {cluster.Spec.NodeNumbers.Count} nodes");
    }

    private async Task<IReadOnlyList<string>> LastingProblemsAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (true)
        {
            var problems = await ProblemsAsync(cancellationToken);
            if (problems.Count == 0 || time.GetElapsedTime(begin) > limit) return problems;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<string>> ProblemsAsync(CancellationToken cancellationToken)
    {
        var processes = await cluster.ReadStatusAsync(TimeSpan.Zero, cancellationToken);
        var problems = processes.Where(p => !p.IsHealthy).Select(p => $"{p.Process.Name}: {p.Reason}").ToList();
        if (problems.Count > 0) return problems;
        try
        {
            return [.. (await Nodes.NotReadyAsync(client, cancellationToken)).Select(n => $"{n} is not Ready")];
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException)
        {
            return [e.Message];
        }
    }
}
