namespace MiniKube.Machinery.Cluster.Kinds;

/// <summary>One of several machines. It is one node, and perhaps a part of the control plane.</summary>
internal sealed class MachineKind : IClusterKind
{
    public string Name => "machine";

    public string StartCommand => "mk init";

    public ClusterFeatures Features => ClusterFeatures.RealNodes | ClusterFeatures.Faults | ClusterFeatures.StoreMembers
        | ClusterFeatures.Backups | ClusterFeatures.NodeShell | ClusterFeatures.Machines | ClusterFeatures.Teardown;

    public bool NeedsRoot => true;
}
