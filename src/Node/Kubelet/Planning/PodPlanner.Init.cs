using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Planning;

public static partial class PodPlanner
{
    private readonly record struct InitPlan(bool Done, IReadOnlyList<Container> Start, IReadOnlyList<ContainerKill> Kill);

    /// <summary>Whether an init container failed and may not be tried again.</summary>
    public static bool InitFailedForGood(Pod pod, PodRuntimeState state) =>
        (pod.Spec?.InitContainers ?? []).Any(c => !c.IsSidecar()
            && state.Current(c.Name) is { Phase: ContainerPhase.Exited, IsReplaced: false } r && r.ExitCode != 0
            && !RestartRules.ShouldRestart(pod, c, r.ExitCode));

    /// <summary>Whether a regular container exists in the current sandbox.</summary>
    public static bool MainStarted(Pod pod, PodRuntimeState state) =>
        (pod.Spec?.Containers ?? []).Any(c => state.Current(c.Name) is not null);

    private static InitPlan PlanInit(Pod pod, PodRuntimeState state, IContainerHealth health)
    {
        var start = new List<Container>();
        var kill = new List<ContainerKill>();
        var mainStarted = MainStarted(pod, state);
        foreach (var container in pod.Spec?.InitContainers ?? [])
        {
            var record = state.Current(container.Name);
            var sidecar = container.IsSidecar();
            if (!sidecar && mainStarted) continue;
            var done = sidecar
                ? StepSidecar(pod, container, record, health, start, kill)
                : StepInit(pod, container, record, start);
            if (!done && !mainStarted) return new InitPlan(false, start, kill);
        }
        return new InitPlan(true, start, kill);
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
        if (reason is null) return health.Started(container, record);
        kill.Add(new ContainerKill(record, RestartMessage(reason, message), reason, GraceOf(container, reason)));
        start.Add(container);
        return false;
    }

    // A running init container is left to finish even if its image was changed.
    private static bool StepInit(Pod pod, Container container, ContainerRecord? record, List<Container> start)
    {
        switch (record)
        {
            case { IsRunning: true }:
                return false;
            case { Succeeded: true }:
                return true;
            default:
                if (ShouldStart(pod, container, record)) start.Add(container);
                return false;
        }
    }
}
