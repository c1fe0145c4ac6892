using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>Provides the nodes on which containers run: namespaces, Docker's containers, or the machine itself. The members are in the
/// order in which a start calls them, and each does only what is missing.</summary>
public interface INodeProvider
{
    /// <summary>What is wrong with the addresses and networks of this machine. Changes nothing.</summary>
    Task<IEnumerable<MachineProblem>> CheckNetworkAsync(CancellationToken cancellationToken);

    /// <summary>Runs before the spec is saved.</summary>
    /// <exception cref="ClusterException">The nodes cannot run here.</exception>
    Task PrepareAsync(Progress progress, CancellationToken cancellationToken);

    /// <summary>Gives the nodes their networks and mounts.</summary>
    Task CreateAsync(Progress progress, CancellationToken cancellationToken);

    /// <summary>Provides the programs that containerd runs, and describes them for its configuration.</summary>
    RuntimeMachine PrepareRuntime();

    /// <param name="write">Writes the files that every node has. It takes the MTU of pods, or null for the default.</param>
    Task ConfigureAsync(int node, Func<int?, Task> write, Progress progress);

    /// <summary>Keeps the registered nodes from sending with the addresses of others, if the cluster owns their switch.</summary>
    /// <returns>Null, or why it failed.</returns>
    Task<string?> FilterSourcesAsync(IReadOnlyCollection<Node> nodes, CancellationToken cancellationToken);

    /// <summary>Whether a container is known to have ended, whatever the status of its pod says.</summary>
    bool HasEnded(int node, string containerId);
}
