using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Planning;

/// <summary>What follows from a spec: the names and addresses of nodes and processes, and what runs with which flags and files. Each kind
/// of cluster has its own plan. A plan changes nothing.</summary>
public abstract partial class ClusterPlan(ClusterSpec spec)
{
    public ClusterSpec Spec { get; } = spec;

    /// <summary>The conditions of <c>packages.txt</c> that hold because of the way in which the processes are run.</summary>
    public virtual IReadOnlyList<string> PackageConditions => [];

    /// <summary>The addresses and machines of the cloud controller manager.</summary>
    public abstract string CloudConfig { get; }

    /// <summary>Flags of the console, after those that it has in every kind.</summary>
    public virtual IEnumerable<string> ConsoleFlags => [];

    /// <summary>Whether the user's KubeletConfiguration cannot change the eviction thresholds, so that an upgrade evicts nothing.</summary>
    public virtual bool KeepsThresholds => false;

    /// <exception cref="ClusterException">A value is out of range, or not available in this kind.</exception>
    public abstract void Validate();

    /// <summary>Checks the limits of this kind on a change from the other spec.</summary>
    /// <exception cref="ClusterException">This spec cannot replace the other.</exception>
    public virtual void RequireCompatible(ClusterSpec other)
    {
    }

    /// <summary>Every process with all its flags, in the order in which they are started.</summary>
    public abstract IReadOnlyList<ProcessSpec> Processes(ClusterPaths paths);

    /// <summary>Flags of a kubelet, after those that it has in every kind.</summary>
    public virtual IEnumerable<string> KubeletFlags(int node, ClusterPaths paths) => [];

    /// <summary>The file that names the servers which resolve names outside the cluster for pods.</summary>
    public abstract string ResolvConf(ClusterPaths paths);

    /// <summary>The configuration of HAProxy.</summary>
    public abstract string BalancerConfig(ClusterPaths paths);
}
