using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>The whole cluster is created on this machine, and removed from it again.</summary>
internal sealed class LocalLifecycle : IClusterLifecycle
{
    public async Task<ClusterSpec> AdaptAsync(ClusterPlan plan, IReadOnlyCollection<string>? givenNetworks,
        CancellationToken cancellationToken)
    {
        var spec = await Preflight.ChooseNetworksAsync(plan, givenNetworks, cancellationToken).ConfigureAwait(false);
        // The resolver is never taken away again, because running pods may use it.
        return spec with { HasResolver = spec.HasResolver || NameServers.Read().NeedResolver };
    }

    public Task<IReadOnlyList<MachineProblem>> InspectAsync(LocalCluster cluster, CancellationToken cancellationToken) =>
        Preflight.InspectAsync(cluster, cancellationToken);

    public Task StartAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken) =>
        new ClusterStarter(cluster, progress, cluster.Time).RunAsync(cancellationToken);

    public async Task StopAsync(LocalCluster cluster, PodRemover removePods, Progress progress, CancellationToken cancellationToken)
    {
        var stopper = new ClusterStopper(cluster, removePods, progress);
        await stopper.StopProcessesAsync(cancellationToken).ConfigureAwait(false);
        await stopper.CleanUpAsync(() => RemoveNodesAsync(cluster, progress, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    private static async Task RemoveNodesAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        await NodeMounts.RemoveAsync(cancellationToken).ConfigureAwait(false);
        await new NodeFolders(1, cluster.Paths).ReleaseAsync(cancellationToken).ConfigureAwait(false);
        await WayOut.CloseAsync(cluster.Plan, cancellationToken).ConfigureAwait(false);
        await progress.StepAsync("network", () => BridgeNetwork.RemoveAsync(cancellationToken),
            n => $"{n} namespaces removed").ConfigureAwait(false);
    }
}
