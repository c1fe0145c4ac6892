using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>Removes all pods of a node through its container runtime, whose protocol (CRI) this library does not speak.</summary>
/// <returns>How many pods were removed.</returns>
public delegate Task<int> PodRemover(string runtimeSocket, CancellationToken cancellationToken);

/// <summary>How a kind of cluster is fitted to this machine, started and stopped.</summary>
public interface IClusterLifecycle
{
    /// <summary>Adapts a spec to the machine's name servers, and that of a new cluster also to its networks.</summary>
    /// <param name="givenNetworks">The flags of the networks that the user has chosen; null for a cluster that exists.</param>
    /// <exception cref="ClusterException">A given network is not valid, or no other is free.</exception>
    Task<ClusterSpec> AdaptAsync(ClusterPlan plan, IReadOnlyCollection<string>? givenNetworks, CancellationToken cancellationToken) =>
        Task.FromResult(plan.Spec);

    /// <summary>What keeps this machine from running the cluster. Changes nothing. Without root, the firewall is not checked.</summary>
    Task<IReadOnlyList<MachineProblem>> InspectAsync(LocalCluster cluster, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<MachineProblem>>([]);

    /// <summary>Starts whatever is not running, and returns when every node is Ready or locked out.</summary>
    /// <exception cref="ClusterException">A step failed, or the cluster did not become ready.</exception>
    Task StartAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken);

    /// <summary>Stops every process, and removes everything outside the state folder: pods, mounts, cgroups and networks. The data stays.
    /// </summary>
    Task StopAsync(LocalCluster cluster, PodRemover removePods, Progress progress, CancellationToken cancellationToken);

    /// <summary>Only a kind whose members are on several machines can be in doubt.</summary>
    Task<Standing> IdentifyAsync(ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken) =>
        Task.FromResult(Standing.Member);
}
