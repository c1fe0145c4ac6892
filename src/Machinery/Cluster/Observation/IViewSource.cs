namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Follows a part of the cluster that is not a process of this state folder.</summary>
internal interface IViewSource
{
    /// <summary>Completes when the first view can be shown.</summary>
    Task FirstReading { get; }

    /// <summary>Runs until cancelled.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Adds its latest readings to a view of the state folder's own processes.</summary>
    ClusterView Extend(ClusterView own);
}
