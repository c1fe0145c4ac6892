using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>The whole cluster is created on this machine, and removed from it again.</summary>
internal sealed class LocalLifecycle : IClusterLifecycle
{
    public Task<ClusterSpec> AdaptAsync(ClusterSpec spec, IReadOnlyCollection<string>? givenNetworks,
        CancellationToken cancellationToken)
    {
        // The resolver is never taken away again, because running pods may use it.
        var adapted = spec with { HasResolver = spec.HasResolver || NameServers.Read().NeedResolver };
        return Preflight.ChooseNetworksAsync(adapted, givenNetworks, cancellationToken);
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
        await WayOut.CloseAsync(cluster.Spec, cancellationToken).ConfigureAwait(false);
        await progress.StepAsync("network", () => BridgeNetwork.RemoveAsync(cancellationToken),
            n => $"{n} namespaces removed").ConfigureAwait(false);
    }
}
