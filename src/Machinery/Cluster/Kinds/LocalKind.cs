namespace MiniKube.Machinery.Cluster.Kinds;

/// <summary>Every component is a process of this machine, and every node is a set of namespaces.</summary>
internal sealed class LocalKind : IClusterKind
{
    public string Name => "local";

    public string StartCommand => "mk up";

    public ClusterFeatures Features => ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers
        | ClusterFeatures.Backups | ClusterFeatures.NodeShell | ClusterFeatures.Traces | ClusterFeatures.Drills
        | ClusterFeatures.Mysteries | ClusterFeatures.Teardown;

    public bool NeedsRoot => true;
}
