namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>What runs for one spec, and with which flags and files. It changes nothing.</summary>
internal interface IClusterPlan
{
    /// <summary>The conditions of <c>packages.txt</c> that hold because of the way in which the processes are run.</summary>
    IReadOnlyList<string> PackageConditions { get; }

    /// <summary>The addresses and machines of the cloud controller manager.</summary>
    string CloudConfig { get; }

    /// <summary>Flags of the console, after those that it has in every kind.</summary>
    IEnumerable<string> ConsoleFlags { get; }

    /// <summary>Whether the user's KubeletConfiguration cannot change the eviction thresholds, so that an upgrade evicts nothing.</summary>
    bool KeepsThresholds => false;

    /// <summary>Whether a cluster of this kind had the limits for tenants before they became a setting.</summary>
    bool WasMultiTenant => true;

    /// <exception cref="ClusterException">A value is out of range, or not available in this kind.</exception>
    void Validate();

    /// <summary>Checks the limits of this kind on a change from the other spec, or to it.</summary>
    /// <exception cref="ClusterException">One cannot replace the other.</exception>
    void RequireCompatible(ClusterSpec other);

    /// <summary>In the order in which they are started.</summary>
    IEnumerable<ProcessSpec> Processes(ClusterPaths paths);

    /// <summary>Flags of a kubelet, after those that it has in every kind.</summary>
    IEnumerable<string> KubeletFlags(int node, ClusterPaths paths);

    /// <summary>The file that names the servers which resolve names outside the cluster for pods.</summary>
    string ResolvConf(ClusterPaths paths);

    /// <summary>The configuration of HAProxy.</summary>
    string BalancerConfig(ClusterPaths paths);
}
