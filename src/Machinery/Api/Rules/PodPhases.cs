using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Derives the phase of a pod from the states of its containers.</summary>
public static class PodPhases
{
    public static string Of(Pod pod, IReadOnlyList<ContainerStatus> init, IReadOnlyList<ContainerStatus> main, bool terminated)
    {
        var (pendingInit, failedInit) = CountInit(pod, init);
        int running = 0, waiting = 0, stopped = 0, succeeded = 0;
        foreach (var status in main)
        {
            if (status.State?.Running is not null) running++;
            else if (status.State?.Terminated is { } ended)
            {
                stopped++;
                if (ended.ExitCode == 0) succeeded++;
            }
            else if (status.LastState?.Terminated is not null) stopped++;
            else waiting++;
        }
        if (Pairs(pod.Spec?.InitContainers, init).Any(c => HasFailedForGood(pod, c.Spec, c.Status))) return PodPhase.Failed;
        if (terminated)
            return waiting == 0 && failedInit == 0 && stopped == succeeded && stopped > 0 ? PodPhase.Succeeded : PodPhase.Failed;
        if (pendingInit > 0 || waiting > 0) return PodPhase.Pending;
        if (running > 0) return PodPhase.Running;
        if (stopped == 0) return PodPhase.Pending;
        if (Pairs(pod.Spec?.Containers, main).Any(c => RunsAgain(pod, c.Spec, c.Status))) return PodPhase.Running;
        return stopped == succeeded ? PodPhase.Succeeded : PodPhase.Failed;
    }

    private static IEnumerable<(Container Spec, ContainerStatus Status)> Pairs(IReadOnlyList<Container>? containers,
        IReadOnlyList<ContainerStatus> statuses) =>
        (containers ?? []).Join(statuses, c => c.Name, s => s.Name, (container, status) => (container, status));

    private static bool HasFailedForGood(Pod pod, Container container, ContainerStatus status) =>
        status.State?.Terminated is { ExitCode: not 0 } && !RunsAgain(pod, container, status);

    /// <summary>A waiting container may have been killed by the kubelet, so its last exit code does not decide.</summary>
    private static bool RunsAgain(Pod pod, Container container, ContainerStatus status) => status.State?.Terminated is { } ended
        ? RestartRules.ShouldRestart(pod, container, ended.ExitCode)
        : status.ContainerID is not null || RestartRules.MayRestart(pod, container) || RestartRules.MayRestartAll(pod.Spec);

    private static (int Pending, int Failed) CountInit(Pod pod, IReadOnlyList<ContainerStatus> statuses)
    {
        int pending = 0, failed = 0;
        foreach (var container in pod.Spec?.InitContainers ?? [])
        {
            var status = statuses.FirstOrDefault(s => s.Name == container.Name);
            if (container.IsSidecar())
            {
                if (status?.Started != true && status?.State?.Terminated is null && status?.LastState?.Terminated is null) pending++;
                continue;
            }
            switch (status?.State)
            {
                case { Terminated.ExitCode: 0 }: break;
                case { Terminated: not null }: failed++; pending++; break;
                default: pending++; break;
            }
        }
        return (pending, failed);
    }
}
