using MiniKube.Machinery.Cluster;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>The flags of the control plane that follow from the settings for the nodes. The user's own flags replace them.</summary>
internal static class SimulationFlags
{
    private const int MaxNodesInUsualCidr = 256;
    private const int MaxNodesWithUsualFlags = 1000;

    /// <summary>The larger range contains the usual one, so that a cluster can grow when it is started again.</summary>
    public static string ClusterCidr(int nodes) => nodes <= MaxNodesInUsualCidr ? ClusterNetwork.PodCidr : "10.128.0.0/9";

    /// <summary>A large cluster keeps less history, which its Leases would fill. Its new nodes get no taint, because removing that
    /// would double their writes.</summary>
    public static string[] OfApiServer(int nodes, bool quickEviction) =>
    [
        .. nodes > MaxNodesWithUsualFlags
            ? ["--history-retention=5m", "--disable-admission-plugins=TaintNodesByCondition"]
            : Array.Empty<string>(),
        .. quickEviction
            ? ["--default-not-ready-toleration-seconds=1", "--default-unreachable-toleration-seconds=1"]
            : Array.Empty<string>(),
    ];

    /// <summary>At the usual rate, a controller would need 100 seconds for one write to each of 5,000 nodes.</summary>
    public static string[] OfControllerManager(int nodes, bool quickEviction) =>
    [
        $"--cluster-cidr={ClusterCidr(nodes)}",
        .. nodes > MaxNodesWithUsualFlags ? ["--kube-api-qps=500", "--kube-api-burst=1000"] : Array.Empty<string>(),
        .. quickEviction ? ["--node-monitor-grace-period=5s", "--node-eviction-rate=100"] : Array.Empty<string>(),
    ];
}
