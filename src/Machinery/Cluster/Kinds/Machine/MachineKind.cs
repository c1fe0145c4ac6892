using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>One of several machines. It is one node, and perhaps a part of the control plane.</summary>
public static class MachineKind
{
    public static ClusterKind Definition { get; } = new()
    {
        Name = "machine",
        StartCommand = "mk init",
        SettingsCommand = "mk init",
        Features = ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers | ClusterFeatures.Backups
            | ClusterFeatures.NodeShell | ClusterFeatures.Machines | ClusterFeatures.Teardown | ClusterFeatures.KubeconfigExport,
        Matches = spec => spec.Machine is not null,
        PlanOf = spec => new MachinePlan(spec, spec.RequireMachine()),
        Lifecycle = new MachineLifecycle(),
        NodesOf = cluster => new MachineNodes(cluster),
        FaultsOf = cluster => new MachineFaults(cluster),
        MonitorOf = cluster => new MachineMonitor(cluster),
    };
}
