using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills;

/// <summary>Something that a drill expects did not happen.</summary>
internal sealed class MissedException(string what) : Exception(what);

/// <summary>The steps that drills are written in. A command is what a user would type after <c>mk</c>. Times are measured, but not judged:
/// a step fails only if it has not happened after five minutes.</summary>
public sealed partial class DrillRun(LocalCluster cluster, KubeClient client, SteadyLoad load, Timeline timeline, TimeProvider time,
    CancellationToken cancellationToken)
{
    private const int RepairAttempts = 3;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private readonly DrillWorkload _workload = new(client, cluster.Plan.Network, time);
    private TimeSpan? _lastCommand;

    public LocalCluster Cluster => cluster;

    public KubeClient Client => client;

    public SteadyLoad Load => load;

    public CancellationToken CancellationToken => cancellationToken;

    /// <summary>Since the load began.</summary>
    public TimeSpan Now => timeline.Now;

    /// <summary>The nodes whose pods are lost because the drill breaks them.</summary>
    public HashSet<string> LostNodes { get; } = [];

    /// <summary>All processes that can be broken. The console is left out, so that one can watch.</summary>
    public IEnumerable<ProcessSpec> Processes => cluster.Processes.Select(p => p.Spec).Where(p => p.Kind != ProcessKind.Console);

    /// <summary>Every process that is not on a node, separated by spaces.</summary>
    public string ControlPlane => string.Join(' ', Processes.Where(p => p.Node == 0).Select(p => p.Name));

    public IReadOnlyList<string> Names(ProcessKind kind) => [.. Processes.Where(p => p.Kind == kind).Select(p => p.Name)];

    public Task BreakAsync(string command) =>
        BreakAsync("mk " + command, async () => (await ClusterCommand.RunAsync(cluster, command, time)).Require());

    /// <param name="shown">The command line that would do the same as <paramref name="act"/>.</param>
    public async Task BreakAsync(string shown, Func<Task> act)
    {
        cancellationToken.ThrowIfCancellationRequested();
        timeline.Add(EventKind.Break, shown);
        await act();
        // It takes a while to fill a disk. The failure begins when it is full.
        _lastCommand = timeline.Now;
    }

    /// <summary>Runs the commands one after the other, also if the drill has been interrupted. Times count from the first.</summary>
    public async Task RepairAsync(params IEnumerable<string> commands)
    {
        _lastCommand = timeline.Now;
        foreach (var command in commands) await RepeatAsync(command);
    }

    /// <summary>Waits until the cluster has noticed the failure. The time counts from the last command.</summary>
    public Task DetectedAsync(string what, Func<Task<bool>> condition) => WaitAsync(EventKind.Detected, what, condition);

    /// <summary>Waits until clients are served again. The time counts from the last command.</summary>
    public Task RecoveredAsync(string what, Func<Task<bool>> condition) => WaitAsync(EventKind.Recovered, what, condition);

    /// <summary>Waits for something else that must happen.</summary>
    public Task SeenAsync(string what, Func<Task<bool>> condition) => WaitAsync(EventKind.Seen, what, condition);

    /// <summary>Records something that must be true now.</summary>
    public void Check(string what, bool holds) => timeline.Add(holds ? EventKind.Seen : EventKind.Missed, what);

    /// <summary>Lets the cluster continue as it is.</summary>
    public Task StayAsync(TimeSpan duration) => Task.Delay(duration > TimeSpan.Zero ? duration : TimeSpan.Zero, time, cancellationToken);

    /// <summary>Waits without recording it. Requests that fail are repeated, because the cluster may be broken.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        var begin = timeline.Now;
        while (!await HoldsAsync(condition))
        {
            if (timeline.Now - begin > TimeLimit) throw new MissedException(what);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Reads until there is a result.</summary>
    public async Task<T> ReadAsync<T>(string what, Func<Task<T?>> read)
        where T : class
    {
        T? result = null;
        await UntilAsync(what, async () => (result = await read()) is not null);
        return result!;
    }

    /// <summary>Repeats a request until it succeeds.</summary>
    public Task DoAsync(string what, Func<Task> request) => UntilAsync(what, async () =>
    {
        await request();
        return true;
    });

    /// <summary>A repair can be repeated. On a busy machine it may give up on a process that is only slow.</summary>
    private async Task RepeatAsync(string command)
    {
        for (var attempt = 1; ; attempt++)
        {
            timeline.Add(EventKind.Repair, "mk " + command);
            var result = await ClusterCommand.RunAsync(cluster, command, time);
            if (result.ExitCode == 0) return;
            if (attempt == RepairAttempts) result.Require();
        }
    }

    private async Task WaitAsync(EventKind kind, string what, Func<Task<bool>> condition)
    {
        await UntilAsync(what, condition);
        timeline.Add(kind, what, timeline.Now - _lastCommand);
    }

    private async Task<bool> HoldsAsync(Func<Task<bool>> condition)
    {
        try
        {
            return await condition();
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }
}
