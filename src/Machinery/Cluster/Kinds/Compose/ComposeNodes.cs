using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Compose;

/// <summary>Each node is a container with a volume of its own. Docker creates and connects it, and its image has all programs.</summary>
internal sealed class ComposeNodes(LocalCluster cluster) : INodeProvider
{
    public Task<IEnumerable<MachineProblem>> CheckNetworkAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IEnumerable<MachineProblem>>([]);

    public Task PrepareAsync(Progress progress, CancellationToken cancellationToken)
    {
        new ContainerSetup(cluster, progress, cluster.Time).LinkNodes();
        return Task.CompletedTask;
    }

    public Task CreateAsync(Progress progress, CancellationToken cancellationToken) => Task.CompletedTask;

    public RuntimeMachine PrepareRuntime() => RuntimeMachine.Container;

    public async Task ConfigureAsync(int node, Func<int?, Task> write, Progress progress)
    {
        try
        {
            await write(null).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterContainer.IsVolumeError(e))
        {
            progress.Line("!", "configuration", $"{ClusterNetwork.NodeName(node)} was not updated: {e.Message}");
        }
    }

    public Task<string?> FilterSourcesAsync(IReadOnlyCollection<Node> nodes, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    public bool HasEnded(int node, string containerId) => false;
}
