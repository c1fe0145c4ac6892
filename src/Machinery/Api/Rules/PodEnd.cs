using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What a node reports about the containers that still wait when their pod has ended.</summary>
public static class PodEnd
{
    public const string UnknownReason = "ContainerStatusUnknown";

    /// <summary>The end of a container of which the runtime has no exit code.</summary>
    public static ContainerStateTerminated Unknown { get; } = new()
    {
        ExitCode = 137,
        Reason = UnknownReason,
        Message = "The container could not be located when the pod was terminated",
    };

    /// <summary>Ends the waiting containers whose turn had come. Those that were waiting for an init container stay as they are.</summary>
    /// <param name="beforeEnd">The status when the pod began to end. An init container that exits with 0 on its stop signal has not
    /// initialized the pod.</param>
    public static PodStatus WithEndedContainers(Pod pod, PodStatus status, PodStatus? beforeEnd)
    {
        var lastReached = Math.Max(0, (status.InitContainerStatuses ?? []).ToList().FindLastIndex(HasRun));
        var isInitialized = IsInitialized(pod, beforeEnd);
        return status with
        {
            InitContainerStatuses = status.InitContainerStatuses?.Select((s, index) => index <= lastReached ? Ended(s) : s).ToArray(),
            ContainerStatuses = isInitialized ? status.ContainerStatuses?.Select(Ended).ToArray() : status.ContainerStatuses,
        };
    }

    private static bool IsInitialized(Pod pod, PodStatus? status)
    {
        if (pod.Spec?.InitContainers is not [.., var lastInit]) return true;
        if (status?.ContainerStatuses?.Any(HasRun) == true) return true;
        var last = status?.InitContainerStatuses?.FirstOrDefault(s => s.Name == lastInit.Name);
        return lastInit.IsSidecar()
            ? last is { State.Running: not null, Started: true }
            : last is { State.Terminated.ExitCode: 0 } or { LastState.Terminated.ExitCode: 0 };
    }

    private static bool HasRun(ContainerStatus status) => status.State?.Waiting is null || status.LastState?.Terminated is not null;

    private static ContainerStatus Ended(ContainerStatus status) =>
        status.State?.Terminated is null ? status with { State = new ContainerState { Terminated = Unknown } } : status;
}
