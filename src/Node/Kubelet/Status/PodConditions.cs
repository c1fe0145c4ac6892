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

    public static IReadOnlyList<PodCondition> Build(
        PodStatusInputs inputs, string phase, IReadOnlyList<ContainerStatus> init, IReadOnlyList<ContainerStatus> main)
    {
        var containersReady = PodVerdict.OfContainers(inputs.Pod, phase, init, main);
        var previous = inputs.Previous?.Conditions ?? [];
        PodCondition Make(string type, PodVerdict verdict) =>
            verdict.ToCondition(inputs.Pod, type, previous.FirstOrDefault(c => c.Type == type), inputs.Now);
        var initialized = PodVerdict.OfInit(inputs.Pod, phase, init, main);
        var wasInitialized = previous.Any(c => c is { Type: Initialized, Status: "True" });
        var own = new List<PodCondition>();
        if (inputs is { Terminated: false, Pending: { } pending }) own.Add(Make(ResizePending, new(true, pending.Reason, pending.Message)));
        if (!inputs.Terminated && (inputs.IsLoweringMemory || PodResize.Unfinished(inputs.Pod, inputs.Runtime).Any()
            || PodResize.Changes(inputs.Pod.Spec?.Resources, inputs.AppliedResources).Any()))
            own.Add(Make(ResizeInProgress, new(true, inputs.ResizeProblem is null ? null : "Error", inputs.ResizeProblem)));
        if (inputs.Failure is { IsDisruption: true } eviction)
            own.Add(Make(DisruptionTarget.Type, new(true, DisruptionTarget.ByKubelet, eviction.DisruptionMessage)));
        own.Add(Make(ReadyToStartContainers, OfSandbox(inputs)));
        own.Add(Make(Initialized, wasInitialized && !initialized.Status ? new(true) : initialized));
        own.Add(Make(Ready, PodVerdict.OfReadiness(inputs.Pod, containersReady, inputs.Pod.Status?.Conditions ?? previous)));
        own.Add(Make(ContainersReady, containersReady));
        own.Add(Make(Scheduled, new(true)));
        if (RestartRules.MayRestartAll(inputs.Pod.Spec))
            own.Add(Make(AllRestarting, OfRestartingAll(inputs, phase)) with { ObservedGeneration = null });
        var ofOthers = (inputs.Pod.Status?.Conditions ?? previous)
            .Where(c => !OfResizing.Contains(c.Type) && own.TrueForAll(o => o.Type != c.Type));
        return [.. ofOthers, .. own];
    }

    private static PodVerdict OfSandbox(PodStatusInputs inputs) => inputs.Runtime.Sandbox switch
    {
        null when inputs.Terminated =>
            PodVerdict.OfLostSandbox(inputs.Previous?.Conditions?.FirstOrDefault(c => c.Type == ReadyToStartContainers)),
        null => PodVerdict.NoSandbox,
        { Ready: false } => PodVerdict.StoppedSandbox,
        _ when inputs.Terminated => PodVerdict.StoppedSandbox,
        { HostNetwork: false, Addresses.Count: 0 } => PodVerdict.NoSandbox with { Message = "pod sandbox has no IP address" },
        _ => new(true),
    };

    private static PodVerdict OfRestartingAll(PodStatusInputs inputs, string phase) => phase switch
    {
        PodPhase.Succeeded => new(false, "PodCompleted"),
        PodPhase.Failed => new(false, "PodFailed"),
        _ when inputs.IsRestartingAll => new(true, "RestartAllContainersStarted", "container exited with restart policy rule"),
        _ => new(false),
    };
}
