namespace MiniKube.Machinery.Cluster.Kinds;

/// <summary>One unprivileged process contains the control plane and simulates the nodes.</summary>
internal sealed class SimulatedKind : IClusterKind
{
    public string Name => "simulated";

    public string StartCommand => "mk up --simulated";

    public ClusterFeatures Features => ClusterFeatures.Teardown;

    public bool NeedsRoot => false;
}
