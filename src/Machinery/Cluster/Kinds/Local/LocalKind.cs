using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>Every component is a process of this machine, and every node is a set of namespaces.</summary>
public static class LocalKind
{
    public static ClusterKind Definition { get; } = new()
    {
        Name = "local",
        StartCommand = "mk up",
        Features = ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers | ClusterFeatures.Backups
            | ClusterFeatures.NodeShell | ClusterFeatures.Traces | ClusterFeatures.Drills | ClusterFeatures.Mysteries
            | ClusterFeatures.Teardown,
        Matches = _ => true,
        PlanOf = spec => new LocalPlan(spec),
        Lifecycle = new LocalLifecycle(),
        NodesOf = cluster => new LocalNodes(cluster),
        FaultsOf = cluster => new LocalFaults(cluster),
        MonitorOf = cluster => new LocalMonitor(cluster),
    };
}
