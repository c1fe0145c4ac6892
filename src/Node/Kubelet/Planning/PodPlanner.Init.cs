using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Planning;

public static partial class PodPlanner
{
    private readonly record struct InitPlan(bool Done, IReadOnlyList<Container> Start, IReadOnlyList<ContainerKill> Kill);

    /// <summary>Whether an init container failed and may not be tried again.</summary>
    public static bool InitFailedForGood(Pod pod, PodRuntimeState state) => (pod.Spec?.InitContainers ?? []).Any(
        c => !c.IsSidecar() && state.Current(c.Name) is { Phase: ContainerPhase.Exited, IsReplaced: false } record
            && HasInitFailed(pod, state, record) && !ShouldRetryInit(pod, c, record));

    /// <summary>An init container has also failed if it exits with 0 after the kernel has killed one of its processes. Unlike Kubernetes,
    /// which leaves the pod pending, that fails a pod that never restarts.</summary>
    private static bool HasInitFailed(Pod pod, PodRuntimeState state, ContainerRecord record)
    {
        if (!record.Succeeded) return true;
        return record.Reason == ContainerRecord.OomKilled && !MainStarted(pod, state) && LastCreatedInit(pod, state)?.Name == record.Name;
    }

    private static Container? LastCreatedInit(Pod pod, PodRuntimeState state) =>
        pod.Spec?.InitContainers?.LastOrDefault(c => state.Current(c.Name) is not null);

    private static bool ShouldRetryInit(Pod pod, Container container, ContainerRecord record) => record.ExitCode == 0
        ? RestartRules.ShouldRestartAfterKill(pod, container)
        : RestartRules.ShouldRestart(pod, container, record.ExitCode);

    /// <summary>Whether a regular container exists in the current sandbox.</summary>
    public static bool MainStarted(Pod pod, PodRuntimeState state) =>
        (pod.Spec?.Containers ?? []).Any(c => state.Current(c.Name) is not null);

    private static InitPlan PlanInit(Pod pod, PodRuntimeState state, IContainerHealth health)
    {
        var start = new List<Container>();
        var kill = new List<ContainerKill>();
        var mainStarted = MainStarted(pod, state);
        var furthest = LastCreatedInit(pod, state);
        // A container that has let a later one start holds up nothing any more, even if it is a sidecar that is down.
        var isPassed = mainStarted || furthest is not null;
        foreach (var container in pod.Spec?.InitContainers ?? [])
        {
            if (!mainStarted && container.Name == furthest?.Name) isPassed = false;
            var record = state.Current(container.Name);
            var sidecar = container.IsSidecar();
            if (!sidecar && isPassed) continue;
            var done = sidecar
                ? StepSidecar(pod, container, record, health, start, kill)
                : StepInit(pod, state, container, start);
            if (!done && !isPassed) return new InitPlan(false, start, kill);
        }
        return new InitPlan(!mainStarted || !WaitsForLastSidecar(pod, state, health), start, kill);
    }

    /// <summary>If all regular containers are down, they restart only when the last init container lets them, as in a new pod.</summary>
    private static bool WaitsForLastSidecar(Pod pod, PodRuntimeState state, IContainerHealth health)
    {
        if (pod.Spec?.InitContainers is not [.., var last] || !last.IsSidecar()) return false;
        if (state.Current(last.Name) is { } sidecar && health.Started(last, sidecar)) return false;
        var isAnyUp = pod.Spec.Containers.Any(c => state.Current(c.Name)?.Phase is ContainerPhase.Running or ContainerPhase.Created);
        return !isAnyUp && !IsFinished(pod, state);
    }

    private static bool StepSidecar(
        Pod pod, Container container, ContainerRecord? record, IContainerHealth health, List<Container> start, List<ContainerKill> kill)
    {
        if (record is not { IsRunning: true })
        {
            if (!pod.IsBeingDeleted) start.Add(container);
            return false;
        }
        var (reason, message) = WhyKill(pod, container, record, health);
        if (reason is not null)
        {
            kill.Add(new ContainerKill(record, message!, reason, GraceOf(container, reason)));
            start.Add(container);
        }
        return health.Started(container, record);
    }

    // A running init container is left to finish even if its image was changed.
    private static bool StepInit(Pod pod, PodRuntimeState state, Container container, List<Container> start)
    {
        var record = state.Current(container.Name);
        if (record is { IsRunning: true }) return false;
        if (record is not null && !HasInitFailed(pod, state, record)) return true;
        if (record is { Succeeded: true } || ShouldStart(pod, container, record)) start.Add(container);
        return false;
    }
}
