using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>The cluster belongs to the user who runs <c>mk</c>, and has no add-ons to try.</summary>
internal sealed class SimulatedCommands : LocalCommands
{
    public override string HintPrefix => "";

    public override SavedLists ListsOf(ClusterSpec spec)
    {
        var simulation = spec.Simulation!;
        var flags = new Dictionary<ProcessKind, IReadOnlyList<string>>
        {
            [ProcessKind.ApiServer] = simulation.ApiServerFlags,
            [ProcessKind.Scheduler] = simulation.SchedulerFlags,
            [ProcessKind.ControllerManager] = simulation.ControllerManagerFlags,
        };
        return new SavedLists(flags)
        {
            Controllers = simulation.Controllers,
            Gpus = simulation.Gpus?.Split(',') ?? [],
            Pool = simulation.LoadBalancerPool is null ? [] : AddressPools.OfSimulation(simulation.LoadBalancerPool),
        };
    }

    public override async Task<(string Text, bool IsHealthy)> ReadStatusAsync(LocalCluster cluster, TimeSpan sample, bool allNodes,
        TimeProvider time, CancellationToken cancellationToken)
    {
        var facts = await FactsReader.ReadHarmsAsync(cluster, sample, time, cancellationToken);
        var tables = StatusTable.Full(facts.Processes) + StatusCommand.Tenancy(cluster.Spec);
        var harms = StatusCommand.Harms(facts, hidesReasons: false);
        return (tables + SimulatedTables.Text(cluster.Paths, facts.Processes, allNodes) + harms, harms.Length == 0);
    }

    public override Task RenewContextAsync(ClusterPaths paths, Progress progress, CancellationToken cancellationToken) =>
        SimulatedContext.AddAsync(paths, progress, cancellationToken);

    public override Task ForgetAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken) =>
        SimulatedContext.RemoveAsync(cluster.Paths, progress, cancellationToken);

    public override async Task<IDisposable?> LockAsync(ClusterPaths paths, TimeProvider time, CancellationToken cancellationToken) =>
        await SimulatedFolder.LockAsync(paths, time, cancellationToken);
}
