using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;

/// <summary>Decides how much the monitors of one controller read of each API group. Thread-safe.</summary>
internal interface IMonitorGuard
{
    /// <summary>How often discovery is read if no definition changes.</summary>
    TimeSpan DiscoveryPeriod { get; }

    /// <summary>How long after a definition has changed discovery is read. It changes a few times before its resource is served.</summary>
    TimeSpan Settling => TimeSpan.FromSeconds(1);

    /// <summary>Call it after reading discovery, before the other methods.</summary>
    Task RefreshAsync(KubeClient client, CancellationToken cancellationToken);

    /// <summary>The resources of a group that may be monitored.</summary>
    IEnumerable<ResourceType> Monitorable(IGrouping<string, ResourceType> group);

    /// <summary>Null if the group has none.</summary>
    IMetadataLimits? LimitsOf(string group);
}

/// <summary>As in Kubernetes, everything is read.</summary>
internal sealed class NoMonitorGuard : IMonitorGuard
{
    public TimeSpan DiscoveryPeriod => TimeSpan.FromSeconds(30);

    /// <summary>Shorter than the time after which a test takes its cluster to be at rest. Otherwise the first objects of a new definition
    /// would be collected after that.</summary>
    public TimeSpan Settling => TimeSpan.FromMilliseconds(50);

    public Task RefreshAsync(KubeClient client, CancellationToken cancellationToken) => Task.CompletedTask;

    public IEnumerable<ResourceType> Monitorable(IGrouping<string, ResourceType> group) => group;

    public IMetadataLimits? LimitsOf(string group) => null;
}

/// <summary>What the monitors of all resources of one API group may use together. Thread-safe.</summary>
internal interface IMetadataLimits
{
    /// <summary>Runs the monitors.</summary>
    TaskScheduler Events { get; }

    /// <summary>A client for one monitor, whose lists fail with <see cref="TooMuchMetadataException"/> at the limit.</summary>
    /// <returns>The client, and what the monitor calls when a list has ended.</returns>
    (ResourceClient<PartialObject> Objects, Action EndList) Apply(ResourceClient<PartialObject> objects);

    /// <summary>Counts an object that exists, and returns its size in bytes.</summary>
    /// <param name="held">The size of its previous state, or 0.</param>
    /// <exception cref="TooMuchMetadataException">It does not fit.</exception>
    int Hold(PartialObject item, int held);

    void Release(long bytes);
}

/// <summary>A server has sent more than a controller keeps of its objects.</summary>
internal sealed class TooMuchMetadataException(string message) : Exception(message);
