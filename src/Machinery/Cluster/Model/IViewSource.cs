using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>Follows a part of the cluster that is not a process of this state folder.</summary>
public interface IViewSource
{
    /// <summary>Completes when the first view can be shown.</summary>
    Task FirstReading { get; }

    /// <summary>Runs until cancelled.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Adds its latest readings to a view of the state folder's own processes.</summary>
    ClusterView Extend(ClusterView own);
}
