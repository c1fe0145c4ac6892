using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Node.Kubelet.Devices.Plugins;

/// <summary>How much of an extended resource a container needs.</summary>
/// <param name="EndsFirst">Whether it is an ordinary init container, whose devices the containers after it can reuse.</param>
internal sealed record DeviceDemand(string Container, string Resource, int Count, bool EndsFirst)
{
    /// <summary>In the order in which the containers start, without what a claim satisfies.</summary>
    public static IEnumerable<DeviceDemand> Of(Pod pod)
    {
        var spec = pod.WithoutClaimed().Spec;
        return (spec?.InitContainers ?? []).SelectMany(c => Of(c, !c.IsSidecar()))
            .Concat((spec?.Containers ?? []).SelectMany(c => Of(c, endsFirst: false))).Where(demand => demand.Count > 0);
    }

    private static IEnumerable<DeviceDemand> Of(Container container, bool endsFirst) =>
        container.Resources?.Limits?.Where(limit => PodResources.IsExtended(limit.Key))
            .Select(limit => new DeviceDemand(container.Name, limit.Key, int.CreateSaturating(Amount.Units(limit.Value)), endsFirst)) ?? [];
}

/// <summary>Chooses the devices of one resource for the containers of one pod, in the order in which they start.</summary>
/// <param name="available">The healthy devices that no other pod has.</param>
internal sealed class DeviceChoice(PluginConnection plugin, IEnumerable<string> available)
{
    private readonly SortedSet<string> _available = new(available, StringComparer.Ordinal);
    private readonly SortedSet<string> _reusable = new(StringComparer.Ordinal);

    /// <summary>Takes the devices of finished init containers first, because the scheduler has counted them only once. Then come those
    /// that the container had before, those that the plugin prefers, and any others.</summary>
    /// <exception cref="DeviceException">There are too few, or the plugin has failed.</exception>
    public async Task<string[]> TakeAsync(DeviceDemand demand, IEnumerable<string> former, CancellationToken cancellationToken)
    {
        if (_available.Count < demand.Count)
            throw new DeviceException(
                $"requested number of devices unavailable for {demand.Resource}. Requested: {demand.Count}, Available: {_available.Count}");
        string[] chosen = [.. _reusable.Union(former.Where(_available.Contains)).Take(demand.Count)];
        if (chosen.Length < demand.Count)
        {
            var request = new Wire.ContainerPreferredAllocationRequest
            {
                AvailableDeviceIDs = { _available },
                MustIncludeDeviceIDs = { chosen },
                AllocationSize = demand.Count,
            };
            var preferred = await plugin.PreferAsync(request, cancellationToken);
            chosen = [.. chosen.Union(preferred.Where(_available.Contains)).Union(_available).Take(demand.Count)];
        }
        if (demand.EndsFirst) _reusable.UnionWith(chosen);
        else _available.ExceptWith(chosen);
        _reusable.IntersectWith(_available);
        return chosen;
    }
}
