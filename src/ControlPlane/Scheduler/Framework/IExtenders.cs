namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>The extenders of the configuration, as a cycle calls them beside the plugins of a profile.</summary>
public interface IExtenders
{
    /// <summary>Moves the nodes that an extender rejects from the list to the diagnosis.</summary>
    /// <returns>The error of an extender that is not ignorable, or null.</returns>
    Task<PluginStatus?> FilterAsync(PodInfo pod, List<NodeInfo> nodes, FilterDiagnosis diagnosis, CancellationToken cancellationToken);

    /// <summary>Asks all extenders at the same time. One that fails gives no points, even if it is not ignorable.</summary>
    Task<(string Extender, long[] Points)[]> PrioritizeAsync(PodInfo pod, IReadOnlyList<NodeInfo> nodes,
        CancellationToken cancellationToken);

    /// <returns><see cref="PluginStatus.Skip"/> if the plugins have to bind the pod.</returns>
    Task<PluginStatus> BindAsync(PodInfo pod, string node, CancellationToken cancellationToken);
}
