using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>Keeps the latest status of every machine. Each has a loop of its own, so one that hangs delays no other.</summary>
/// <param name="cluster">A machine.</param>
internal sealed class MachineWatch(LocalCluster cluster, TimeProvider time) : IViewSource
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>An agent that is being watched reports once a second.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(6);

    private readonly KnownMachines _known = new(cluster);
    private readonly SurveyReader _reader = new(cluster, time);
    private readonly ConcurrentDictionary<KnownMachine, MachineStatus> _latest = new();
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IReadOnlyList<KnownMachine> _machines = [];
    private volatile IReadOnlyDictionary<string, Node>? _nodes;

    /// <summary>Completes when every machine has responded, or has had the time to.</summary>
    public Task FirstReading => _first.Task;

    public Task RunAsync(CancellationToken cancellationToken) => new LoopGroup(time)
        .Add("nodes", stop => _known.FollowNodesAsync(nodes => _nodes = nodes, NullLoggerFactory.Instance, time, stop))
        .Add("agents", FollowAllAsync)
        .RunAsync(cancellationToken);

    public ClusterView Extend(ClusterView own) => Read(own.Processes, own.Connections) is not [_, ..] machines ? own : own with
    {
        Processes = [.. machines.SelectMany(m => m.Processes)],
        Connections = MachineProcesses.Connections(machines),
        Machines = machines,
        Nodes = [.. _nodes?.Values ?? []],
    };

    /// <param name="own">The processes of this machine.</param>
    /// <param name="connections">Theirs.</param>
    public List<MachineStatus> Read(IReadOnlyList<ProcessStatus> own, IReadOnlyList<Connection> connections) =>
    [
        .. _machines.Select(_latest.GetValueOrDefault).OfType<MachineStatus>()
            .Select(m => m.IsLocal ? m with { Processes = own, Connections = connections } : m)
            .Select(m => m.With(_nodes)),
    ];

    private async Task FollowAllAsync(CancellationToken cancellationToken)
    {
        Dictionary<KnownMachine, Task> loops = [];
        while (true)
        {
            _machines = _known.Read();
            foreach (var (machine, ended) in loops.Where(l => l.Value.IsCompleted).ToList())
            {
                await ended.ConfigureAwait(false);
                loops.Remove(machine);
                _latest.TryRemove(machine, out _);
            }

            foreach (var machine in _machines.Where(m => !loops.ContainsKey(m))) loops[machine] = FollowAsync(machine, cancellationToken);
            await Task.Delay(Interval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Ends when the machine has left the cluster.</summary>
    private async Task FollowAsync(KnownMachine machine, CancellationToken cancellationToken)
    {
        while (_machines.Contains(machine))
        {
            if (machine.Name != cluster.Spec.Machine!.Name) await WatchAsync(machine, cancellationToken).ConfigureAwait(false);
            else Keep(new MachineStatus(machine) { IsLocal = true, Version = cluster.Spec.Machine.Version });
            await Task.Delay(Interval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task WatchAsync(KnownMachine machine, CancellationToken cancellationToken)
    {
        try
        {
            using var agent = await _reader.ConnectAsync(machine, cancellationToken).ConfigureAwait(false);
            for (var limit = SurveyReader.ReportLimit; _machines.Contains(machine); limit = Silence)
            {
                var reply = await agent.AskAsync(new AgentRequest(AgentRequest.Watch), limit, cancellationToken).ConfigureAwait(false);
                Keep(SurveyReader.Reported(machine, agent, reply));
            }
        }
        catch (IOException e)
        {
            Keep(await SurveyReader.SilentAsync(machine, e, cancellationToken).ConfigureAwait(false));
        }
    }

    private void Keep(MachineStatus status)
    {
        _latest[status.Machine] = status;
        if (_machines.All(_latest.ContainsKey)) _first.TrySetResult();
    }
}
