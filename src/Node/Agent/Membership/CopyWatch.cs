using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Node.Agent.Logging;

namespace MiniKube.Node.Agent.Membership;

/// <summary>Stops the processes of a copy that got its own address while they were running. They would otherwise report for the original's
/// node, and hold its leases.</summary>
internal sealed class CopyWatch(LocalCluster cluster, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            try
            {
                await CheckAsync(cluster.Spec.Machine!, cancellationToken);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                log.UpkeepFailed("state of the membership", e.Message);
            }
        }
    }

    /// <summary>The agent reaches the API through the balancer, so it is cut off too. The runtime stays, to remove the pods later.
    /// </summary>
    private async Task CheckAsync(MachineSpec machine, CancellationToken cancellationToken)
    {
        if (MachineIdentity.HasAddress(machine.Address)) return;
        var active = cluster.Processes.Where(p => p.Spec.Kind is not (ProcessKind.Agent or ProcessKind.Containerd) && !p.IsStopped);
        if (!active.Any() || await MachineIdentity.CheckAsync(machine, cluster.Paths, cancellationToken) != Standing.Copy) return;
        log.MachineIsCopy(machine.Name, machine.Address);
        // The balancer is first, so that the others cannot release the original's leases.
        foreach (var process in active.OrderBy(p => p.Spec.Kind != ProcessKind.LoadBalancer)) await process.StopAsync(cancellationToken);
    }
}
