using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>Needs nothing of the machine, and changes nothing outside the state folder.</summary>
internal sealed class SimulatedLifecycle : IClusterLifecycle
{
    public Task StartAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken) =>
        new SimulatedStarter(cluster, progress, cluster.Time).StartAsync(cancellationToken);

    public Task StopAsync(LocalCluster cluster, PodRemover removePods, Progress progress, CancellationToken cancellationToken) =>
        new SimulatedStarter(cluster, progress, cluster.Time).StopAsync(cancellationToken);
}
