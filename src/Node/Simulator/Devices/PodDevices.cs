using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Node.Simulator.Devices;

/// <param name="Resource">An extended resource, or <c>claim:NAME[/REQUEST]</c>.</param>
internal sealed record HeldDevice(string Container, string Resource, string Id);

/// <summary>The devices for a pod that is about to start. After that, its status names them. Pure.</summary>
internal sealed record PodDevices(IReadOnlyList<HeldDevice> Held)
{
    public static PodDevices None { get; } = new([]);

    /// <summary>Why the pod must wait.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Why the pod fails.</summary>
    public string? Refusal { get; init; }

    /// <summary>Adds the devices of the pod's claims. Any driver counts as installed.</summary>
    /// <param name="claims">For each of <see cref="DeviceClaims.NamesOf"/>; null if it does not exist.</param>
    public PodDevices With(Pod pod, IReadOnlyDictionary<string, ResourceClaim?> claims)
    {
        var entries = pod.Spec?.ResourceClaims ?? [];
        if (entries.Any(entry => !DeviceClaims.TryGetName(pod, entry, out _)))
            return this with { Obstacle = $"pod \"{pod.Key}\": ResourceClaim not created yet" };
        foreach (var (name, claim) in claims)
        {
            if (claim is null) return this with { Obstacle = $"fetch ResourceClaim {name}: not found" };
            if (!DeviceClaims.IsReservedFor(claim, pod))
                return this with { Obstacle = $"pod {pod.Name} ({pod.Uid}) is not allowed to use ResourceClaim {name} ({claim.Uid})" };
        }

        var claimed =
            from container in pod.Spec!.Containers
            from used in container.Resources?.Claims ?? []
            from result in entries.Where(entry => entry.Name == used.Name).SelectMany(ResultsOf)
            where string.IsNullOrEmpty(used.Request) || used.Request == result.Request.Split('/')[0]
            let resource = $"claim:{used.Name}/{used.Request}".TrimEnd('/')
            select new HeldDevice(container.Name, resource, $"{result.Driver}/{result.Pool}/{result.Device}");
        return this with { Held = [.. Held.Union(claimed)] };

        IEnumerable<DeviceRequestAllocationResult> ResultsOf(PodResourceClaim entry) =>
            DeviceClaims.TryGetName(pod, entry, out var own) && own is not null
                ? claims[own]?.Status?.Allocation?.Devices?.Results ?? []
                : [];
    }

    /// <summary>The status of a container with its devices, and the current health of those that are simulated GPUs.</summary>
    public ContainerStatus Report(ContainerStatus status, NodeGpus? gpus)
    {
        var resources = Held.Count > 0 ? Of(status.Name) : status.AllocatedResourcesStatus;
        return resources is null or [] ? status : status with
        {
            AllocatedResourcesStatus = [.. resources.Select(r => r with { Resources = r.Resources?.Select(d => Checked(r, d)).ToList() })],
        };

        ResourceHealth Checked(ResourceStatus resource, ResourceHealth device) =>
            resource.Name == gpus?.Spec.Resource || device.ResourceID.StartsWith(NodeGpus.Driver + "/", StringComparison.Ordinal)
                ? device with { Health = gpus?.Healthy.Select(gpus.IdOf).Contains(device.ResourceID) == true ? "Healthy" : "Unhealthy" }
                : device;
    }

    private ResourceStatus[] Of(string container) =>
    [
        .. Held.Where(device => device.Container == container).GroupBy(device => device.Resource).Select(devices => new ResourceStatus
        {
            Name = devices.Key,
            Resources = [.. devices.Select(device => new ResourceHealth { ResourceID = device.Id, Health = "Unknown" })],
        }),
    ];
}
