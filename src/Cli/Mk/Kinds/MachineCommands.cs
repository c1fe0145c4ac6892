using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>A machine has data that matters, and the other machines know of it.</summary>
internal sealed class MachineCommands : LocalCommands
{
    public override string HintPrefix => "";

    public override bool ConfirmsWipe => true;

    public override SavedLists ListsOf(ClusterSpec spec) =>
        base.ListsOf(spec) with { Pool = spec.Machine!.LoadBalancerPool, HasLoadBalancersOnNodes = spec.Machine.LoadBalancersOnNodes };

    public override async Task ForgetAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        await base.ForgetAsync(cluster, progress, cancellationToken);
        var (machine, paths) = (cluster.Spec.RequireMachine(), cluster.Paths);
        if (machine.HasSystemd) await new SystemdUnits(paths).RemoveAsync(cancellationToken);
        var standing = await MachineIdentity.CheckAsync(machine, paths, cancellationToken);
        var leave = $"run `sudo mk leave {machine.Name}` on its control plane";
        if (standing == Standing.Copy)
            progress.Line("✓", "cluster", $"{machine.Name} stays a member: {MemberProof.Doubt(standing, machine)}");
        else if (ControlPlaneList.Load(paths).Machines.Any(m => m.Name != machine.Name))
            progress.Line("!", "cluster", standing.MayWithdraw() ? $"if it goes on, remove this machine from it: {leave}"
                : $"if this is {machine.Name} itself and not a copy, {leave}");
        MachineFolder.BeginClear(paths);
    }
}
