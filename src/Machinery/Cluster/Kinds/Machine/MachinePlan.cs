using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>The processes of one machine. A worker has none of the control plane.</summary>
internal sealed class MachinePlan(ClusterSpec spec, MachineSpec machine) : LocalPlan(spec), IClusterPlan
{
    public override IReadOnlyList<string> PackageConditions => machine.HasSystemd ? ["systemd"] : [];

    public override string CloudConfig => machine.LoadBalancersOnNodes
        ? "loadBalancersOnNodes: true\n"
        : $"loadBalancerAddresses: [{string.Join(", ", machine.LoadBalancerPool)}]\n";

    public bool KeepsThresholds => machine.KubeReserved is null;

    public override void Validate()
    {
        SpecChecks.Layout(Spec, "processes", "kubeadm");
        SpecChecks.Settings(Spec);
        SpecChecks.Count("nodes", Spec.Nodes, 1, ClusterSpec.MaxNodes);
        SpecChecks.Replicas(Spec, least: 0);
        ClusterRanges.Validate(Spec);
        machine.Validate(Spec);
    }

    public override IEnumerable<ProcessSpec> Processes(ClusterPaths paths) => new MachineLayout(machine, Spec, paths).Processes;

    public override string BalancerConfig(ClusterPaths paths) => MachineBalancer.Config(ControlPlaneList.Load(paths), paths);
}
