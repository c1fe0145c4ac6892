namespace MiniKube.Machinery.Cluster.Kinds;

/// <summary>The processes of a local cluster, in containers that Docker owns.</summary>
internal sealed class ComposeKind : IClusterKind
{
    public string Name => "compose";

    public string StartCommand => "docker compose up";

    public ClusterFeatures Features => ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers
        | ClusterFeatures.Backups | ClusterFeatures.Traces | ClusterFeatures.Drills;

    public bool NeedsRoot => true;
}
