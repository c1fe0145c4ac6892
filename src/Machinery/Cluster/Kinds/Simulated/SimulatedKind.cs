using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>One unprivileged process contains the control plane and simulates the nodes.</summary>
public static class SimulatedKind
{
    public static ClusterKind Definition { get; } = new()
    {
        Name = "simulated",
        StartCommand = "mk up --simulated",
        Features = ClusterFeatures.Teardown | ClusterFeatures.ClientFaults | ClusterFeatures.KubeconfigExport,
        NeedsRoot = false,
        Matches = spec => spec.Simulation is not null,
        PlanOf = spec => new SimulatedPlan(spec, spec.Simulation!),
        Lifecycle = new SimulatedLifecycle(),
        NodesOf = _ => throw new ClusterException("a simulated cluster has no real nodes"),
        FaultsOf = _ => new SimulatedFaults(),
        MonitorOf = cluster => new SimulatedMonitor(cluster),
    };
}
