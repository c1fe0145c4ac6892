using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Compose;

/// <summary>Docker provides the programs and the network, and stops the cluster. The container of the console starts it.</summary>
internal sealed class ComposeLifecycle : IClusterLifecycle
{
    public Task StartAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken) =>
        new ClusterStarter(cluster, progress, cluster.Time).RunAsync(cancellationToken);

    public Task StopAsync(LocalCluster cluster, PodRemover removePods, Progress progress, CancellationToken cancellationToken) =>
        Task.FromException(
            new ClusterException("this cluster runs in containers; stop it with `docker compose down`; -v also deletes its data"));
}
