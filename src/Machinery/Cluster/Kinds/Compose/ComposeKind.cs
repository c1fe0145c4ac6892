using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Compose;

/// <summary>The processes of a local cluster, in containers that Docker owns.</summary>
public static class ComposeKind
{
    public static ClusterKind Definition { get; } = LocalKind.Definition with
    {
        Name = "compose",
        StartCommand = "docker compose up",
        Features = ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers | ClusterFeatures.Backups
            | ClusterFeatures.Traces | ClusterFeatures.Drills,
        Matches = spec => spec.HasContainers,
        PlanOf = spec => new ComposePlan(spec),
        Lifecycle = new ComposeLifecycle(),
        NodesOf = cluster => new ComposeNodes(cluster),
        FaultsOf = cluster => new ComposeFaults(cluster),
    };
}
