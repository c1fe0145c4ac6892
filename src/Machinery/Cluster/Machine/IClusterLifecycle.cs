namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>How a kind of cluster is fitted to this machine, started and stopped.</summary>
internal interface IClusterLifecycle
{
    /// <inheritdoc cref="LocalMachine.AdaptAsync"/>
    Task<ClusterSpec> AdaptAsync(ClusterSpec spec, IReadOnlyCollection<string>? givenNetworks,
        CancellationToken cancellationToken);

    /// <summary>What keeps this machine from running the cluster. Changes nothing.</summary>
    Task<IReadOnlyList<MachineProblem>> InspectAsync(LocalCluster cluster, CancellationToken cancellationToken);

    /// <inheritdoc cref="LocalCluster.StartAsync"/>
    Task StartAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken);

    /// <inheritdoc cref="LocalCluster.StopAsync"/>
    Task StopAsync(LocalCluster cluster, PodRemover removePods, Progress progress, CancellationToken cancellationToken);

    /// <summary>Only a kind whose members are on several machines can be in doubt.</summary>
    Task<Standing> IdentifyAsync(ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken) =>
        Task.FromResult(Standing.Member);
}
