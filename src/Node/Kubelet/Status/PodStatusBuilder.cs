using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;

namespace MiniKube.Node.Kubelet.Status;

/// <summary>Builds the whole status of a pod. Pure: facts in, status out; a terminal phase never turns back.</summary>
public static class PodStatusBuilder
{
    public static PodStatus Build(PodStatusInputs inputs)
    {
        var pod = inputs.Pod;
        if (IsRefused(inputs) && inputs is { Pod.IsBeingDeleted: true, Previous: { Phase: PodPhase.Failed } refused }) return refused;
        if (IsRefused(inputs)) return StatusSize.Limit(Summary(inputs, PodPhase.Failed), inputs.OnShortened);
        var init = WithDeviceHealth(inputs, ContainerStatuses.OfInit(inputs), pod.Spec?.InitContainers);
        var main = WithDeviceHealth(inputs, ContainerStatuses.OfMain(inputs), pod.Spec?.Containers);
        var (phase, phaseOfConditions) = Phases(inputs, init, main);
        if (WasStoppedWhilePending(inputs, init, main)) phaseOfConditions = PodPhase.Pending;
        var addresses = Addresses(inputs, phase);
        var hostIp = inputs.HostAddresses.Count > 0 ? inputs.HostAddresses[0] : null;
        var status = Summary(inputs, phase) with
        {
            Conditions = PodConditions.Build(inputs, phaseOfConditions, init, main),
            HostIP = hostIp,
            HostIPs = hostIp is null ? null : [.. inputs.HostAddresses.Select(a => new HostIP { Ip = a })],
            PodIP = addresses.Count > 0 ? addresses[0] : null,
            PodIPs = addresses.Count > 0 ? [.. addresses.Select(a => new PodIP { Ip = a })] : null,
            InitContainerStatuses = init.Count > 0 ? init : null,
            ContainerStatuses = main,
            EphemeralContainerStatuses = pod.Spec?.EphemeralContainers is { Count: > 0 } ? ContainerStatuses.OfEphemeral(inputs) : null,
            AllocatedResources = PodResources.Requests(pod with { Status = null }) is { Count: > 0 } requests ? requests : null,
            Resources = PodStatusResources.Of(pod, phase, inputs.AppliedResources),
        };
        if (inputs.Terminated) status = PodEnd.WithEndedContainers(pod, status, inputs.BeforeEnd);
        return StatusSize.Limit(status, inputs.OnShortened);
    }

    /// <summary>The fields that even a refused pod has.</summary>
    private static PodStatus Summary(PodStatusInputs inputs, string phase)
    {
        var (reason, message) = Explanation(inputs, phase);
        return new PodStatus
        {
            Phase = phase,
            Reason = reason,
            Message = message,
            StartTime = inputs.Previous?.StartTime ?? new Time(inputs.Now),
            QosClass = QosClass.Of(inputs.Pod),
            ObservedGeneration = inputs.Pod.Metadata?.Generation,
            // The control plane writes these two. They are copied for the checkpoint, and are never sent.
            ResourceClaimStatuses = inputs.Pod.Status?.ResourceClaimStatuses,
            ExtendedResourceClaimStatus = inputs.Pod.Status?.ExtendedResourceClaimStatus,
        };
    }

    private static (string? Reason, string? Message) Explanation(PodStatusInputs inputs, string phase)
    {
        var hasEnded = PodPhase.IsTerminal(phase);
        // Unlike Kubernetes, an eviction shows while the pod stops, so that a restarted kubelet finishes it.
        if (inputs.Failure is { } failure && (hasEnded || failure.Reason != PodFailure.DeadlineExceeded))
            return (failure.Reason, failure.Message);
        if (!hasEnded) return (null, null);
        PodStatus?[] known = [inputs.Previous, inputs.Pod.Status];
        var explained = known.FirstOrDefault(s => s?.Phase == phase && (s.Reason ?? s.Message) is not null);
        return (explained?.Reason, explained?.Message);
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

    /// <returns>The phase to report, and the one that the conditions follow. They can differ while the pod stops.</returns>
    private static (string Reported, string OfConditions) Phases(PodStatusInputs inputs, IReadOnlyList<ContainerStatus> init,
        IReadOnlyList<ContainerStatus> main)
    {
        // The control plane can end a pod too, and its word is final.
        var before = inputs.Pod.IsTerminal ? inputs.Pod.Phase : inputs.Previous?.Phase;
        if (PodPhase.IsTerminal(before)) return (before!, before!);
        if (inputs.IsRestartingAll) return (before ?? PodPhase.Pending, before ?? PodPhase.Pending);

        var outcome = inputs.Failure is not null ? PodPhase.Failed : PodPhases.Of(inputs.Pod, init, main, inputs.Terminated);
        var isRunning = inputs.Runtime.Containers.Any(c => c.IsRunning);
        if (!PodPhase.IsTerminal(outcome) || !(isRunning || inputs.HoldsResources)) return (outcome, outcome);

        var waitsForSidecars = inputs.Failure is null && init.Any(s => s.State?.Running is not null);
        if (waitsForSidecars && !PodPlanner.InitFailedForGood(inputs.Pod, inputs.Runtime)) return (PodPhase.Running, PodPhase.Running);

        // Quotas, the scheduler and eviction take a terminal pod for one that uses nothing.
        var held = before ?? PodPhase.Running;
        var isEvicting = isRunning && inputs.Failure is { Reason: not PodFailure.DeadlineExceeded };
        return (held, isEvicting ? held : outcome);
    }

    /// <summary>Such a pod fails, but its conditions still name the containers that were not ready.</summary>
    private static bool WasStoppedWhilePending(PodStatusInputs inputs, IReadOnlyList<ContainerStatus> init,
        IReadOnlyList<ContainerStatus> main)
    {
        if (!inputs.Terminated || inputs.Failure is not null || PodPhase.IsTerminal(inputs.BeforeEnd?.Phase)) return false;
        return inputs.Pod.IsBeingDeleted && PodPhases.Of(inputs.Pod, init, main, terminated: false) == PodPhase.Pending;
    }

    private static bool IsRefused(PodStatusInputs inputs) =>
        inputs is { Failure: not null, HoldsResources: false }
        && inputs.Runtime.Containers.Count == 0 && inputs.Previous?.ContainerStatuses is not { Count: > 0 };

    // Unlike Kubernetes, only a pod that has ended keeps its last address. Another pod can get it, and Services and policies would
    // confuse the two.
    private static IReadOnlyList<string> Addresses(PodStatusInputs inputs, string phase)
    {
        if (inputs.Pod.Spec?.HostNetwork == true) return inputs.HostAddresses;
        if (inputs.Runtime.Sandbox is { Addresses.Count: > 0 } sandbox) return sandbox.Addresses;
        return PodPhase.IsTerminal(phase) ? [.. (inputs.Previous?.PodIPs ?? []).Select(p => p.Ip)] : [];
    }
}
