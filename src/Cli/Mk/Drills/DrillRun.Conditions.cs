using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Drills;

// What drills wait for: the state of processes, and how the load is served.
public sealed partial class DrillRun
{
    /// <summary>Pods are evicted 45 seconds after their node's last heartbeat, which may be 10 seconds old.</summary>
    private static readonly TimeSpan HarmlessSilence = TimeSpan.FromSeconds(35);

    /// <summary>Waits until a process of the kind leads, and returns its name.</summary>
    public Task<string> LeaderAsync(ProcessKind kind) =>
        ReadAsync($"one of {string.Join(", ", Names(kind))} leads", () => cluster.FindLeaderAsync(kind, cancellationToken));

    /// <summary>Another instance of the component leads.</summary>
    public Func<Task<bool>> LeaderIsNot(string name) => async () =>
        await cluster.FindLeaderAsync(cluster.Process(name).Spec.Kind, cancellationToken) is { } leader && leader != name;

    public Task<IReadOnlyList<ProcessStatus>> StatusAsync() => cluster.Monitor.ReadStatusAsync(TimeSpan.Zero, cancellationToken);

    public async Task<ProcessStatus> StatusAsync(string name) => (await StatusAsync()).First(p => p.Process.Name == name);

    public Func<Task<bool>> IsHealthy(string name) => async () => (await StatusAsync(name)).IsHealthy;

    /// <summary>Waits until a repaired process is healthy. If it is a kubelet, and that has taken so long that its node may have been
    /// given up, there is a cause for replacing the node's pods.</summary>
    /// <param name="broken">When it was broken.</param>
    public async Task BackAsync(string name, TimeSpan broken)
    {
        await UntilAsync($"{name} is healthy", IsHealthy(name));
        if (cluster.Process(name).Spec is not { Kind: ProcessKind.Kubelet } kubelet || Now - broken < HarmlessSilence) return;
        LostNodes.Add(ClusterNetwork.NodeName(kubelet.Node));
        timeline.Add(EventKind.Seen, $"{name} was down for so long that its pods may be replaced");
    }

    public Func<Task<bool>> IsNotHealthy(string name) => async () => !(await StatusAsync(name)).IsHealthy;

    public Func<Task<bool>> IsNotReady(string node) => async () => (await Nodes.NotReadyAsync(client, cancellationToken)).Contains(node);

    /// <summary>A command prints a text, whatever its exit code.</summary>
    public Func<Task<bool>> Says(string command, string text) => async () =>
        (await ClusterCommand.RunAsync(cluster, command, time)).Output.Contains(text, StringComparison.Ordinal);

    /// <summary>Every client has sent a request after this call that succeeded.</summary>
    public Func<Task<bool>> Works(RequestKind kind)
    {
        var begin = timeline.Now;
        return () => Task.FromResult(load.Requests.AllSucceedSince(kind, begin));
    }

    /// <summary>A client has sent a request after this call that failed.</summary>
    public Func<Task<bool>> Fails(RequestKind kind)
    {
        var begin = timeline.Now;
        return () => Task.FromResult(load.Requests.AnyFailsSince(kind, begin));
    }

    /// <summary>Every watch has reached the newest write that was acknowledged before this call.</summary>
    public Func<Task<bool>> WatchesAreCurrent()
    {
        var revision = load.Writes.NewestRevision;
        return () => Task.FromResult(load.Watches.All(w => w.Position >= revision));
    }
}
