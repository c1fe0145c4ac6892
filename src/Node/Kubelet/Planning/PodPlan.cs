namespace MiniKube.Node.Kubelet.Planning;

using MiniKube.Node.Kubelet.Model;

/// <summary>Why a running container has to go.</summary>
public sealed record ContainerKill(ContainerRecord Container, string Message, string Reason, long? GraceSeconds = null);

/// <summary>What stands between a pod and its spec, decided from facts alone. Order: kills, sandbox, init, containers.</summary>
public sealed record PodPlan
{
    /// <summary>Everything of the pod is to be ended first.</summary>
    public bool KillPod { get; init; }

    /// <summary>Whether the pod must terminate because no container can start, including those that have never run.</summary>
    public bool IsFinal { get; init; }

    /// <summary>The ended container whose exit restarts all containers. Such a plan has nothing else.</summary>
    public ContainerRecord? RestartAll { get; init; }

    public bool CreateSandbox { get; init; }

    /// <summary>Attempt number for the sandbox to make.</summary>
    public uint Attempt { get; init; }

    public IReadOnlyList<ContainerKill> Kill { get; init; } = [];

    /// <summary>Init containers to start now, sidecars included, in order.</summary>
    public IReadOnlyList<Container> StartInit { get; init; } = [];

    public IReadOnlyList<Container> Start { get; init; } = [];

    /// <summary>Ephemeral containers to start now, whether or not the pod is initialized.</summary>
    public IReadOnlyList<Container> StartEphemeral { get; init; } = [];

    public IEnumerable<Container> AllStarts => StartEphemeral.Concat(StartInit).Concat(Start);

    public bool IsNoOp => !KillPod && RestartAll is null && !CreateSandbox && Kill.Count == 0 && !AllStarts.Any();
}

/// <summary>Verdicts of probes that the plan needs. A container without a probe is healthy and started.</summary>
public interface IContainerHealth
{
    bool LivenessFailed(string containerId);

    bool StartupFailed(string containerId);

    /// <summary>The startup probe has succeeded, or there is none and the container runs.</summary>
    bool Started(Container spec, ContainerRecord record);
}
