using MiniKube.Node.Kubelet.Planning;

namespace MiniKube.Node.Kubelet.Status;

/// <summary>The conditions that a kubelet owns. Pure; transition times are kept while the status stays the same.</summary>
public static class PodConditions
{
    public const string ReadyToStartContainers = "PodReadyToStartContainers";
    public const string Initialized = "Initialized";
    public const string Ready = "Ready";
    public const string ContainersReady = "ContainersReady";
    public const string Scheduled = "PodScheduled";

    public const string AllRestarting = "AllContainersRestarting";
    public const string ResizePending = ResizeCharge.PendingCondition;
    public const string ResizeInProgress = "PodResizeInProgress";

    /// <summary>Whether the kubelet writes the condition. Others belong to those who set them, and may have changed meanwhile.</summary>
    public static bool IsOwn(PodCondition condition) => condition.Reason == DisruptionTarget.ByKubelet || condition.Type is
        ReadyToStartContainers or Initialized or Ready or ContainersReady or Scheduled or AllRestarting
        or ResizePending or ResizeInProgress;

    /// <summary>The conditions that exist only while a pod is being resized.</summary>
    public static IReadOnlyList<string> OfResizing { get; } = [ResizePending, ResizeInProgress];

    private readonly record struct Verdict(bool Status, string? Reason = null, string? Message = null);

    public static IReadOnlyList<PodCondition> Build(
        PodStatusInputs inputs, string phase, IReadOnlyList<ContainerStatus> init, IReadOnlyList<ContainerStatus> main)
    {
        var containersReady = ContainersVerdict(inputs.Pod, phase, init, main);
        var previous = inputs.Previous?.Conditions ?? [];
        PodCondition Make(string type, Verdict verdict) => Condition(inputs, previous.FirstOrDefault(c => c.Type == type), type, verdict);
        var sandboxUp = inputs.Runtime.Sandbox is { Ready: true } sandbox && (sandbox.HostNetwork || sandbox.Addresses.Count > 0);
        var own = new List<PodCondition>
        {
            Make(ReadyToStartContainers, new Verdict(sandboxUp && !inputs.Terminated)),
            Make(Initialized, InitializedVerdict(inputs.Pod, phase, init, main)),
            Make(Ready, ReadyVerdict(inputs.Pod, containersReady, previous)),
            Make(ContainersReady, containersReady),
            Make(Scheduled, new Verdict(true)),
        };
        if (inputs.IsRestartingAll)
            own.Add(Make(AllRestarting, new Verdict(true, "RestartAllContainersStarted", "container exited with restart policy rule")));
        else if (previous.Any(c => c.Type == AllRestarting))
            own.Add(Make(AllRestarting, new Verdict(false)));
        if (inputs.Pending is { } pending) own.Add(Make(ResizePending, new Verdict(true, pending.Reason, pending.Message)));
        if (!inputs.Terminated && (inputs.IsLoweringMemory || PodResize.Unfinished(inputs.Pod, inputs.Runtime).Any()
            || PodResize.Changes(inputs.Pod.Spec?.Resources, inputs.AppliedResources).Any()))
            own.Add(Make(ResizeInProgress, new Verdict(true, inputs.ResizeProblem is null ? null : "Error", inputs.ResizeProblem)));
        if (inputs.Failure is { IsDisruption: true } eviction)
            own.Add(Make(DisruptionTarget.Type, new Verdict(true, DisruptionTarget.ByKubelet, eviction.Message)));
        own.AddRange((inputs.Pod.Status?.Conditions ?? previous)
            .Where(c => !OfResizing.Contains(c.Type) && own.TrueForAll(o => o.Type != c.Type)));
        return own;
    }

    private static PodCondition Condition(PodStatusInputs inputs, PodCondition? previous, string type, Verdict verdict)
    {
        var status = verdict.Status ? "True" : "False";
        return new PodCondition
        {
            Type = type,
            Status = status,
            Reason = verdict.Reason,
            Message = verdict.Message,
            LastTransitionTime = previous?.Status == status ? previous.LastTransitionTime : new Time(inputs.Now),
            ObservedGeneration = inputs.Pod.Metadata?.Generation,
        };
    }

    private static Verdict InitializedVerdict(Pod pod, string phase, IReadOnlyList<ContainerStatus> init,
        IReadOnlyList<ContainerStatus> main)
    {
        if (pod.Spec?.InitContainers is not { Count: > 0 } containers)
            return new Verdict(true, phase == PodPhase.Succeeded ? "PodCompleted" : null);
        if (phase == PodPhase.Succeeded) return new Verdict(true, "PodCompleted");
        if (main.Any(s => s.State?.Running is not null || s.State?.Terminated is not null || s.LastState?.Terminated is not null))
            return new Verdict(true);
        var incomplete = containers.Where(c => init.FirstOrDefault(s => s.Name == c.Name) is var s
            && (c.IsSidecar() ? s?.Started != true : s?.Ready != true)).Select(c => c.Name).ToArray();
        return incomplete.Length == 0
            ? new Verdict(true)
            : new Verdict(false, "ContainersNotInitialized", $"containers with incomplete status: [{string.Join(' ', incomplete)}]");
    }

    private static Verdict ContainersVerdict(Pod pod, string phase, IReadOnlyList<ContainerStatus> init,
        IReadOnlyList<ContainerStatus> main)
    {
        if (phase == PodPhase.Succeeded) return new Verdict(false, "PodCompleted");
        if (phase == PodPhase.Failed) return new Verdict(false, "PodFailed");
        var sidecars = (pod.Spec?.InitContainers ?? []).Where(PodResources.IsSidecar).Select(c => c.Name).ToHashSet();
        var unready = main.Concat(init.Where(s => sidecars.Contains(s.Name))).Where(s => !s.Ready).Select(s => s.Name).ToArray();
        return unready.Length == 0
            ? new Verdict(true)
            : new Verdict(false, "ContainersNotReady", $"containers with unready status: [{string.Join(' ', unready)}]");
    }

    private static Verdict ReadyVerdict(Pod pod, Verdict containers, IReadOnlyList<PodCondition> conditions)
    {
        if (!containers.Status) return containers;
        var messages = new List<string>();
        foreach (var gate in pod.Spec?.ReadinessGates ?? [])
        {
            var condition = (pod.Status?.Conditions ?? conditions).FirstOrDefault(c => c.Type == gate.ConditionType);
            if (condition is null) messages.Add($"corresponding condition of pod readiness gate \"{gate.ConditionType}\" does not exist.");
            else if (condition.Status != "True")
                messages.Add($"the status of pod readiness gate \"{gate.ConditionType}\" is not \"True\", but {condition.Status}");
        }
        return messages.Count == 0 ? containers : new Verdict(false, "ReadinessGatesNotReady", string.Join(", ", messages));
    }
}
