using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What a node says in one condition of a pod.</summary>
public readonly record struct PodVerdict(bool Status, string? Reason = null, string? Message = null)
{
    /// <summary>Why a pod without a sandbox is not ready to start containers.</summary>
    public static PodVerdict NoSandbox { get; } = new(false, "PodSandboxNotReady", "no pod sandbox exists");

    /// <summary>The same, if the pod's sandbox has been stopped.</summary>
    public static PodVerdict StoppedSandbox { get; } = NoSandbox with { Message = "pod sandbox is not ready" };

    /// <summary>For a pod whose sandbox does not come back. If it had one, that one counts as stopped, also after its removal.</summary>
    public static PodVerdict OfLostSandbox(PodCondition? before) =>
        before?.Status == "True" || before?.Message == StoppedSandbox.Message ? StoppedSandbox : NoSandbox;

    /// <summary>Whether the init containers have completed, and the sidecars have started.</summary>
    public static PodVerdict OfInit(Pod pod, string phase, IReadOnlyList<ContainerStatus> init, IReadOnlyList<ContainerStatus> main)
    {
        if (pod.Spec?.InitContainers is not { Count: > 0 } containers)
            return new(true, phase == PodPhase.Succeeded ? "PodCompleted" : null);
        if (phase == PodPhase.Succeeded) return new(true, "PodCompleted");
        if (main.Any(s => s.State?.Running is not null || s.State?.Terminated is not null || s.LastState?.Terminated is not null))
            return new(true);
        var incomplete = containers.Where(c => init.FirstOrDefault(s => s.Name == c.Name) is var s
            && (c.IsSidecar() ? s?.Started != true : s?.Ready != true)).Select(c => c.Name).ToArray();
        return incomplete.Length == 0
            ? new(true)
            : new(false, "ContainersNotInitialized", $"containers with incomplete status: [{string.Join(' ', incomplete)}]");
    }

    /// <summary>Whether the main containers and the sidecars are ready.</summary>
    public static PodVerdict OfContainers(Pod pod, string phase, IReadOnlyList<ContainerStatus> init, IReadOnlyList<ContainerStatus> main)
    {
        if (phase == PodPhase.Succeeded) return new(false, "PodCompleted");
        if (phase == PodPhase.Failed) return new(false, "PodFailed");
        var ready = init.Concat(main).Where(s => s.Ready).Select(s => s.Name).ToHashSet();
        var sidecars = (pod.Spec?.InitContainers ?? []).Where(PodResources.IsSidecar);
        var unready = sidecars.Concat(pod.Spec?.Containers ?? []).Select(c => c.Name).Where(name => !ready.Contains(name)).ToArray();
        return unready.Length == 0
            ? new(true)
            : new(false, "ContainersNotReady", $"containers with unready status: [{string.Join(' ', unready)}]");
    }

    /// <summary>Whether the pod is ready: its containers are, and so are its readiness gates.</summary>
    /// <param name="conditions">Those that others have set for the gates.</param>
    public static PodVerdict OfReadiness(Pod pod, PodVerdict containers, IReadOnlyList<PodCondition> conditions)
    {
        if (!containers.Status) return containers;
        var messages = new List<string>();
        foreach (var gate in pod.Spec?.ReadinessGates ?? [])
        {
            var condition = conditions.FirstOrDefault(c => c.Type == gate.ConditionType);
            if (condition is null) messages.Add($"corresponding condition of pod readiness gate \"{gate.ConditionType}\" does not exist.");
            else if (condition.Status != "True")
                messages.Add($"the status of pod readiness gate \"{gate.ConditionType}\" is not \"True\", but {condition.Status}");
        }
        return messages.Count == 0 ? containers : new(false, "ReadinessGatesNotReady", string.Join(", ", messages));
    }

    /// <summary>The condition, which keeps its transition time while its status stays the same.</summary>
    public PodCondition ToCondition(Pod pod, string type, PodCondition? previous, DateTimeOffset now)
    {
        var status = Status ? "True" : "False";
        return new PodCondition
        {
            Type = type,
            Status = status,
            Reason = Reason,
            Message = Message,
            LastTransitionTime = previous?.Status == status ? previous.LastTransitionTime : new Time(now),
            ObservedGeneration = pod.Metadata?.Generation,
        };
    }
}
