using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>The flags of the control plane that follow from the settings for the nodes. The user's own flags replace them.</summary>
internal static class SimulationFlags
{
    private const int MaxNodesInUsualCidr = 256;

    /// <summary>The larger range contains the usual one, so that a cluster can grow when it is started again.</summary>
    public static string ClusterCidr(int nodes) => nodes <= MaxNodesInUsualCidr ? ClusterNetwork.PodCidr : "10.128.0.0/9";

    public static string[] OfApiServer(ClusterSettings settings) =>
        settings.QuickEviction ? ["--default-not-ready-toleration-seconds=1", "--default-unreachable-toleration-seconds=1"] : [];

    public static string[] OfControllerManager(ClusterSettings settings) =>
    [
        $"--cluster-cidr={ClusterCidr(settings.Nodes)}",
        .. settings.QuickEviction ? ["--node-monitor-grace-period=5s", "--node-eviction-rate=100"] : Array.Empty<string>(),
    ];
}
