using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;

namespace MiniKube.Node.Kubelet.Status;

/// <summary>The facts that a pod's status is built from.</summary>
public sealed record PodStatusInputs
{
    public required Pod Pod { get; init; }

    public required PodRuntimeState Runtime { get; init; }

    public required IPodHealth Health { get; init; }

    public required WaitingReasons Waiting { get; init; }

    /// <summary>The status this kubelet last made, or the API server's when it made none.</summary>
    public PodStatus? Previous { get; init; }

    /// <summary>The status when the pod began to end.</summary>
    public PodStatus? BeforeEnd { get; init; }

    public IReadOnlyList<string> HostAddresses { get; init; } = [];

    public DateTimeOffset Now { get; init; }

    /// <summary>Set when the node ended the pod itself: <c>Evicted</c>, <c>DeadlineExceeded</c>, <c>OutOfcpu</c>, ….</summary>
    public PodFailure? Failure { get; init; }

    /// <summary>Set while the node cannot grant the resources that the pod requests.</summary>
    public PendingResize? Pending { get; init; }

    /// <summary>The resources of the pod as a whole that its cgroup has.</summary>
    public ResourceRequirements? AppliedResources { get; init; }

    /// <summary>The pod's cgroup does not have its lower memory limit yet. <see cref="Pod"/> then has the earlier resources, and they are
    /// reported even for containers that have restarted with the new ones: volumes in memory outlast containers.</summary>
    public bool IsLoweringMemory { get; init; }

    /// <summary>Why the pod or a container could not be given the resources that it has been granted.</summary>
    public string? ResizeProblem { get; init; }

    /// <summary>The pod will never run again: containers that have no record count as ended.</summary>
    public bool Terminated { get; init; }

    /// <summary>The pod must not become terminal yet, because it still has its sandbox, or devices that the control plane would give to
    /// another pod.</summary>
    public bool HoldsResources { get; init; }

    internal PodDevices Devices { get; init; } = PodDevices.None;

    public bool IsRestartingAll => !Terminated && Failure is null && PodPlanner.CauseToRestartAll(Pod, Runtime) is not null;

    /// <summary>Gets a message if the status is too large.</summary>
    public Action<string>? OnShortened { get; init; }
}

/// <summary>Probe verdicts, for the plan and for the status.</summary>
public interface IPodHealth : IContainerHealth
{
    /// <summary>A running, started container that its readiness probe, if any, lets take traffic.</summary>
    bool Ready(Container spec, ContainerRecord record);
}
