namespace MiniKube.Node.Kubelet.Status;

/// <summary>Builds the whole status of a pod. Pure: facts in, status out; a terminal phase never turns back.</summary>
public static class PodStatusBuilder
{
    public static PodStatus Build(PodStatusInputs inputs)
    {
        var pod = inputs.Pod;
        var init = WithDeviceHealth(inputs, ContainerStatuses.OfInit(inputs), pod.Spec?.InitContainers);
        var main = WithDeviceHealth(inputs, ContainerStatuses.OfMain(inputs), pod.Spec?.Containers);
        var phase = Phase(inputs, init, main);
        var addresses = Addresses(inputs, phase);
        var hostIp = inputs.HostAddresses.Count > 0 ? inputs.HostAddresses[0] : null;
        return StatusSize.Limit(new PodStatus
        {
            Phase = phase,
            Conditions = PodConditions.Build(inputs, phase, init, main),
            Reason = inputs.Failure?.Reason ?? (PodPhase.IsTerminal(inputs.Previous?.Phase) ? inputs.Previous?.Reason : null),
            Message = inputs.Failure?.Message ?? (PodPhase.IsTerminal(inputs.Previous?.Phase) ? inputs.Previous?.Message : null),
            HostIP = hostIp,
            HostIPs = hostIp is null ? null : [.. inputs.HostAddresses.Select(a => new HostIP { Ip = a })],
            PodIP = addresses.Count > 0 ? addresses[0] : null,
            PodIPs = addresses.Count > 0 ? [.. addresses.Select(a => new PodIP { Ip = a })] : null,
            StartTime = inputs.Previous?.StartTime ?? new Time(inputs.Now),
            InitContainerStatuses = init.Count > 0 && !NeverRan(inputs) ? init : null,
            ContainerStatuses = NeverRan(inputs) ? null : main,
            EphemeralContainerStatuses = pod.Spec?.EphemeralContainers is { Count: > 0 } ? ContainerStatuses.OfEphemeral(inputs) : null,
            QosClass = QosClass.Of(pod),
            AllocatedResources = PodResources.Requests(pod with { Status = null }) is { Count: > 0 } requests ? requests : null,
            Resources = inputs.AppliedResources,
            ObservedGeneration = pod.Metadata?.Generation,
            // The control plane writes these two. They are copied for the checkpoint, and are never sent.
            ResourceClaimStatuses = pod.Status?.ResourceClaimStatuses,
            ExtendedResourceClaimStatus = pod.Status?.ExtendedResourceClaimStatus,
        }, inputs.OnShortened);
    }

    /// <summary>A pod that has released its devices keeps their last health, which may explain why it failed.</summary>
    private static List<ContainerStatus> WithDeviceHealth(PodStatusInputs inputs, IReadOnlyList<ContainerStatus> statuses,
        IReadOnlyList<Container>? containers)
    {
        return [.. statuses.Select(s => HealthOf(s.Name) is { } health ? s with { AllocatedResourcesStatus = health } : s)];

        IReadOnlyList<ResourceStatus>? HealthOf(string name)
        {
            if (containers?.FirstOrDefault(c => c.Name == name) is not { Resources: not null } container) return null;
            if (inputs.Devices.HealthOf(inputs.Pod, container) is { Count: > 0 } health) return health;
            if (!inputs.Terminated) return null;
            return (inputs.Previous?.ContainerStatuses ?? []).Concat(inputs.Previous?.InitContainerStatuses ?? [])
                .FirstOrDefault(s => s.Name == name)?.AllocatedResourcesStatus;
        }
    }

    private static string Phase(PodStatusInputs inputs, IReadOnlyList<ContainerStatus> init, IReadOnlyList<ContainerStatus> main)
    {
        if (inputs.Previous?.Phase is { } before && PodPhase.IsTerminal(before)) return before;
        if (inputs.IsRestartingAll) return inputs.Previous?.Phase ?? PodPhase.Pending;
        var phase = inputs.Failure is not null ? PodPhase.Failed : PodPhases.Of(inputs.Pod, init, main, inputs.Terminated);

        // Quotas, the scheduler and eviction take a terminal pod for one that uses nothing.
        var isEnding = PodPhase.IsTerminal(phase) && (inputs.HoldsDevices || inputs.Runtime.Containers.Any(c => c.IsRunning));
        return isEnding ? inputs.Previous?.Phase ?? PodPhase.Running : phase;
    }

    // A pod that the node refused has nothing to report about its containers.
    private static bool NeverRan(PodStatusInputs inputs) =>
        inputs.Failure is not null && inputs.Runtime.Containers.Count == 0 && inputs.Previous?.ContainerStatuses is not { Count: > 0 };

    // Only a pod that has ended keeps its last address. Another pod can get it, and Services and policies would confuse the two.
    private static IReadOnlyList<string> Addresses(PodStatusInputs inputs, string phase)
    {
        if (inputs.Pod.Spec?.HostNetwork == true)
            return inputs.Runtime.Sandbox is null && inputs.Previous?.PodIP is null ? [] : inputs.HostAddresses;
        if (inputs.Runtime.Sandbox is { Addresses.Count: > 0 } sandbox) return sandbox.Addresses;
        return PodPhase.IsTerminal(phase) ? [.. (inputs.Previous?.PodIPs ?? []).Select(p => p.Ip)] : [];
    }
}
