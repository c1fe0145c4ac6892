using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Addons.Console.Watching;

/// <summary>A node's devices of one driver, or of one extended resource.</summary>
/// <param name="Unavailable">How many are unhealthy or tainted.</param>
/// <param name="Devices">The first of them. Of an extended resource, the API names only those that pods hold.</param>
internal sealed record DeviceGroup(string Name, long Count, long Used, long Unavailable, IReadOnlyList<DeviceView> Devices);

/// <param name="Problem">Empty if none is known.</param>
/// <param name="Holders">Empty if it is free.</param>
internal sealed record DeviceView(string Name, string Problem, string Holders);

internal readonly record struct DeviceId(string Driver, string Pool, string Name)
{
    /// <summary>Whether a container's status means this device. A kubelet uses the CDI name if the driver gives one.</summary>
    public bool IsCalled(string id) => id == $"{Driver}/{Pool}/{Name}"
        || (id.Contains(Driver, StringComparison.Ordinal) && id.EndsWith(Name, StringComparison.Ordinal)
            && id[..^Name.Length] is [.., '=' or '-']);
}

/// <summary>A device of a ResourceSlice that belongs to one node.</summary>
/// <param name="Taint">The key of a taint that keeps it from being allocated.</param>
internal sealed record PublishedDevice(string Node, DeviceId Id, long Generation, string? Taint)
{
    public static PublishedDevice[] Of(ResourceSlice slice) => slice.Spec is not { Pool: { } pool } spec ? [] :
    [
        .. from device in spec.Devices ?? []
           let node = device.NodeName ?? spec.NodeName
           where node is not null
           let taint = DeviceTaints.FirstUntolerated(null, device.Taints)
           select new PublishedDevice(node, new(spec.Driver, pool.Name, device.Name), pool.Generation, taint?.Key),
    ];
}

/// <param name="Holders">The pods for which the claim is reserved, or else the claim.</param>
internal sealed record ClaimedDevice(DeviceId Id, string Holders)
{
    /// <summary>Administrative access does not take a device.</summary>
    public static ClaimedDevice[] Of(ResourceClaim claim)
    {
        var pods = (claim.Status?.ReservedFor ?? []).Select(consumer => $"{claim.Namespace}/{consumer.Name}");
        var holders = ShownText.Of(string.Join(", ", pods.DefaultIfEmpty($"claim {claim.Key}")));
        return [.. (claim.Status?.Allocation?.Devices?.Results ?? []).Where(result => result.AdminAccess != true)
            .Select(result => new ClaimedDevice(new(result.Driver, result.Pool, result.Device), holders))];
    }
}

/// <summary>A device plugin's unhealthy devices are part of the capacity, but not allocatable.</summary>
internal sealed record ExtendedResource(string Name, long Capacity, long Allocatable)
{
    /// <summary>Null if there are none, so that the views of other nodes are compared by value.</summary>
    public static ExtendedResource[]? Of(Node node) => node.Status?.Capacity?.Where(r => PodResources.IsExtended(r.Key) && r.Value.Sign > 0)
        .Select(r => new ExtendedResource(r.Key, r.Value.Value,
            (node.Status.Allocatable?.GetValueOrDefault(r.Key, r.Value) ?? r.Value).Value))
        .ToArray() is [_, ..] all ? all : null;
}

/// <summary>The extended resources that a pod requests, and the devices that its status names.</summary>
internal sealed record DeviceUse(Dictionary<string, long> Requests, (string Resource, string Id, bool IsUnhealthy)[] Reported)
{
    /// <summary>Null if the pod holds no devices.</summary>
    public static DeviceUse? Of(Pod pod) => pod.IsTerminal || !pod.Spec.AllContainers().Any(AsksForDevices) ? null : new(
        PodResources.Requests(pod).Where(r => PodResources.IsExtended(r.Key)).ToDictionary(r => r.Key, r => r.Value.Value),
        [
            .. from container in (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
               from resource in container.AllocatedResourcesStatus ?? []
               from device in resource.Resources ?? []
               select (resource.Name, ShownText.Of(device.ResourceID), device.Health == "Unhealthy"),
        ]);

    private static bool AsksForDevices(Container container) => container.Resources is { } resources
        && (resources.Claims?.Count > 0 || resources.Limits?.Keys.Any(PodResources.IsExtended) == true);
}
