using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>Each node is a network namespace on a bridge, and a mount namespace.</summary>
internal class LocalNodes(LocalCluster cluster) : HostNodes(cluster)
{
    public override async Task<IEnumerable<MachineProblem>> CheckNetworkAsync(CancellationToken cancellationToken) =>
        NetworkChecks.Overlaps(Cluster.Plan, await NetworksInUse.RoutedAsync(cancellationToken).ConfigureAwait(false),
            isNew: !File.Exists(Cluster.Paths.SpecFile));

    public override async Task CreateAsync(Progress progress, CancellationToken cancellationToken)
    {
        var (network, isRunning) = (new NetworkSetup(Cluster.Plan, progress), Cluster.Processes.Any(p => p.IsRunning));
        await progress.StepAsync("network", () => network.RunAsync(isRunning, cancellationToken), ClusterStarter.Created("namespace"))
            .ConfigureAwait(false);
        await NodeMounts.EnsureAsync(Cluster.Plan.NodeNumbers, Cluster.Paths, cancellationToken).ConfigureAwait(false);
        foreach (var n in Cluster.Plan.NodeNumbers)
            await new NodeFolders(n, Cluster.Paths).MountInNamespaceAsync(progress, cancellationToken).ConfigureAwait(false);
    }

    public override Task ConfigureAsync(int node, Func<int?, Task> write, Progress progress) => write(null);

    public override Task<string?> FilterSourcesAsync(IReadOnlyCollection<Node> nodes, CancellationToken cancellationToken) =>
        BridgeNetwork.FilterSourcesAsync(Cluster.Plan, nodes, cancellationToken);
}
