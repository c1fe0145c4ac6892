using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>Removes the metric series of resources that are no longer served.</summary>
internal sealed class RetiredSeries(ServedResources served, MetricRegistry metrics, TimeProvider time)
{
    /// <summary>The last requests of a resource end after it has been removed, and their counts should still be collected.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(5);

    public async Task RemoveLaterAsync(ResourceDescriptor removed)
    {
        var (group, version, name) = (removed.Group, removed.Type.Version, removed.Resource);
        string qualified = removed.QualifiedResource;
        await Task.Delay(Delay, time);
        ResourceMap current = served.Current;
        if (current.Find(group, version, name) is not null)
            return;
        metrics.RemoveSeries(("group", group), ("version", version), ("resource", name));
        // Streams are counted by name alone, and encryptions by name and group.
        if (!current.All.Any(r => r.Resource == name))
            metrics.RemoveSeries(("resource", name), ("verb", "WATCH"));
        if (!current.All.Any(r => r.QualifiedResource == qualified))
            metrics.RemoveSeries(("resource", qualified));
    }
}
