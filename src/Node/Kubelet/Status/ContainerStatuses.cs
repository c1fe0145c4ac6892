using System.Text;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Status;

/// <summary>Turns what the runtime reports into the containerStatuses of the API. Pure.</summary>
public static class ContainerStatuses
{
    private const int MaxMessageBytesOfPod = 12 * 1024;
    private const string LostWhileRunning =
        "The container could not be located when the pod was deleted.  The container used to be Running";

    /// <summary>The ephemeral containers are neither ready nor started, because nothing waits for them.</summary>
    public static IReadOnlyList<ContainerStatus> OfEphemeral(PodStatusInputs inputs) =>
    [
        .. Build(inputs, ByName((inputs.Pod.Spec?.EphemeralContainers ?? []).Select(PodContainers.AsContainer)), init: false,
            inputs.Previous?.EphemeralContainerStatuses).Select(s => s with { Ready = false, Started = null }),
    ];

    public static IReadOnlyList<ContainerStatus> OfInit(PodStatusInputs inputs) =>
        Build(inputs, inputs.Pod.Spec?.InitContainers ?? [], init: true, inputs.Previous?.InitContainerStatuses);

    public static IReadOnlyList<ContainerStatus> OfMain(PodStatusInputs inputs) =>
        Build(inputs, ByName(inputs.Pod.Spec?.Containers ?? []), init: false, inputs.Previous?.ContainerStatuses);

    /// <summary>The final state of a container that the runtime has lost. Null if it was waiting.</summary>
    public static ContainerStateTerminated? EndOf(ContainerStatus? previous) =>
        previous?.State?.Running is null ? previous?.State?.Terminated : Lost(previous);

    private static IEnumerable<Container> ByName(IEnumerable<Container> containers) =>
        containers.OrderBy(c => c.Name, StringComparer.Ordinal);

    private static IReadOnlyList<ContainerStatus> Build(PodStatusInputs inputs, IEnumerable<Container> containers, bool init,
        IReadOnlyList<ContainerStatus>? previous) =>
        [.. containers.Select(c => Build(inputs, c, init, previous?.FirstOrDefault(s => s.Name == c.Name)))];

    private static ContainerStatus Build(PodStatusInputs inputs, Container container, bool init, ContainerStatus? previous)
    {
        var record = init && !inputs.Terminated ? inputs.Runtime.Current(container.Name) : inputs.Runtime.Latest(container.Name);
        // An init container that is not needed again stays completed if its record is removed.
        if (record is null && init && !container.IsSidecar() && previous is { State.Terminated.ExitCode: 0 }
            && (PodPlanner.MainStarted(inputs.Pod, inputs.Runtime) || PodPlanner.IsFinished(inputs.Pod, inputs.Runtime)))
            return WithResources(previous, inputs, container, record: null);
        var status = record is null ? WithoutRecord(inputs, container, init, previous) : FromRecord(inputs, container, record, previous);
        status = WithResources(status, inputs, container, record) with
        {
            VolumeMounts = container.VolumeMounts is { Count: > 0 } mounts ? [.. mounts.Select(MountStatus)] : null,
        };
        if (record is null) return status;
        var sidecar = container.IsSidecar();
        return init && !sidecar
            ? status with { Ready = record.Succeeded, Started = record.IsRunning }
            : status with { Ready = inputs.Health.Ready(container, record), Started = inputs.Health.Started(container, record) };
    }

    private static ContainerStatus WithResources(ContainerStatus status, PodStatusInputs inputs, Container container,
        ContainerRecord? record)
    {
        // During a resize, quotas and a restarted kubelet must know what even a container that was never created has been granted.
        if (status.ContainerID is null && inputs is { Pending: null, IsLoweringMemory: false }) return status;
        return status with
        {
            Resources = record is { IsRunning: true, Resources: { } actual } && !inputs.IsLoweringMemory
                ? InheritedLimits.RemoveFrom(actual, inputs.Pod, container)
                : container.Resources ?? new ResourceRequirements(),
            AllocatedResources = container.Resources?.Requests is { Count: > 0 } requests ? requests : null,
        };
    }

    private static WaitingReason? WhyWaiting(PodStatusInputs inputs, Container container) =>
        inputs.Pod.IsBeingDeleted ? null : inputs.Waiting.Get(container.Name);

    /// <summary>Whether an exited container is shown as waiting for its next start.</summary>
    private static bool AwaitsRestart(PodStatusInputs inputs, Container container, ContainerRecord record)
    {
        if (!PodPlanner.ShouldStart(inputs.Pod, container, record)) return false;
        if (record.IsReplaced && !inputs.Terminated && inputs.Failure is null) return true;
        var isInit = inputs.Pod.Spec?.InitContainers?.Any(c => c.Name == container.Name) == true;
        return WhyWaiting(inputs, container) is not null && !(isInit && record.Succeeded);
    }

    private static ContainerStatus FromRecord(PodStatusInputs inputs, Container container, ContainerRecord record,
        ContainerStatus? previous)
    {
        var isSameInstance = previous?.ContainerID == IdOf(record);
        // The final status of a container that was waiting when its pod ended.
        if (inputs.Terminated && isSameInstance && previous!.State?.Terminated?.Reason == PodEnd.UnknownReason) return previous;
        var ended = previous?.LastState;
        if (!isSameInstance && previous?.State?.Terminated is not null) ended = previous.State;
        if (inputs.Runtime.Previous(container.Name) is { Phase: ContainerPhase.Exited } before)
            ended = new ContainerState { Terminated = Terminated(inputs.Pod, before, previous) };
        var status = new ContainerStatus
        {
            Name = container.Name,
            Image = record.Image.Length > 0 ? record.Image : container.Image ?? "",
            ImageID = record.ImageId,
            ContainerID = IdOf(record),
            RestartCount = record.RestartCount,
            LastState = ended ?? new ContainerState(),
            User = UserOf(record),
        };
        var waiting = WhyWaiting(inputs, container);
        switch (record.Phase)
        {
            case ContainerPhase.Running:
                return status with { State = new ContainerState { Running = new ContainerStateRunning { StartedAt = record.StartedAt } } };
            case ContainerPhase.Exited when AwaitsRestart(inputs, container, record):
                return status with
                {
                    State = Waiting(waiting?.Reason ?? "ContainerCreating", waiting?.Message),
                    LastState = new ContainerState { Terminated = Terminated(inputs.Pod, record, previous) },
                };
            case ContainerPhase.Exited:
                return status with { State = new ContainerState { Terminated = Terminated(inputs.Pod, record, previous) } };
            case ContainerPhase.Unknown:
                return status with { State = new ContainerState { Terminated = Lost(IdOf(record), record.StartedAt) } };
            default:
                return status with { State = Waiting(waiting?.Reason ?? "ContainerCreating", waiting?.Message) };
        }
    }

    private static ContainerStatus WithoutRecord(PodStatusInputs inputs, Container container, bool init, ContainerStatus? previous)
    {
        var waiting = WhyWaiting(inputs, container);
        // In a new sandbox, an init container shows how it ended in the old one until its turn comes.
        var awaitsTurn = init && waiting is null && !RestartRules.MayRestartAll(inputs.Pod.Spec);
        if (awaitsTurn && previous?.State?.Terminated is { } end && (end.ExitCode == 0 || container.IsSidecar())) return previous;
        var reason = inputs.Pod.Spec?.InitContainers is { Count: > 0 } ? "PodInitializing" : "ContainerCreating";
        var state = Waiting(waiting?.Reason ?? reason, waiting?.Message);
        var ended = previous?.State?.Running is null ? previous?.State?.Terminated : PodEnd.Unknown with { Message = LostWhileRunning };
        var last = ended is null ? previous?.LastState : new ContainerState { Terminated = ended };
        var status = new ContainerStatus
        {
            Name = container.Name,
            Image = container.Image ?? "",
            ImageID = "",
            State = state,
            LastState = last ?? new ContainerState(),
            RestartCount = previous?.RestartCount ?? 0,
            Started = false,
        };
        if (!inputs.Terminated || previous is null) return status;
        if (previous is { ContainerID: null, State.Terminated.Reason: PodEnd.UnknownReason })
            return status with { LastState = previous.LastState }; // it was waiting, and PodEnd ends it again
        if (previous.State?.Terminated is not null) return previous with { Ready = false, Started = false };
        if (previous.State?.Running is null) return status;
        return previous with { Ready = false, Started = false, State = new ContainerState { Terminated = Lost(previous) } };
    }

    private static string IdOf(ContainerRecord record) => $"{record.RuntimeName}://{record.Id}";

    /// <summary>An image can name IDs that the API does not allow. The whole status would be refused with them.</summary>
    private static ContainerUser? UserOf(ContainerRecord record)
    {
        if (record.User is not { } user || user.SupplementalGroups.Append(user.Uid).Append(user.Gid).Any(id => id is < 0 or > int.MaxValue))
            return null;
        IReadOnlyList<long>? groups = user.SupplementalGroups.Count > 0 ? [.. user.SupplementalGroups] : null;
        return new ContainerUser { Linux = new LinuxContainerUser { Uid = user.Uid, Gid = user.Gid, SupplementalGroups = groups } };
    }

    private static ContainerState Waiting(string reason, string? message) =>
        new() { Waiting = new ContainerStateWaiting { Reason = reason, Message = string.IsNullOrEmpty(message) ? null : message } };

    private static ContainerStateTerminated Terminated(Pod pod, ContainerRecord record, ContainerStatus? previous) => new()
    {
        ExitCode = record.ExitCode,
        Reason = Reported(record, previous)?.Reason == ContainerRecord.OomKilled ? ContainerRecord.OomKilled
            : record.Reason.Length > 0 ? record.Reason : record.ExitCode == 0 ? "Completed" : "Error",
        Message = Reported(record, previous)?.Message ?? (record.Message.Length > 0 ? ShareOf(pod, record.Message) : null),
        StartedAt = record.StartedAt ?? (record.IsLost ? null : DateTimeOffset.UnixEpoch),
        FinishedAt = record.FinishedAt,
        ContainerID = IdOf(record),
    };

    /// <summary>The beginning of a termination message that fits into the container's share.</summary>
    private static string ShareOf(Pod pod, string message)
    {
        var bytes = Encoding.UTF8.GetBytes(message);
        var share = MaxMessageBytesOfPod / Math.Max(1, pod.Spec.AllContainers().Count());
        return bytes.Length <= share ? message : Encoding.UTF8.GetString(bytes, 0, share);
    }

    // The files with the messages, and the cgroup that counts OOM kills, are removed when the pod ends.
    private static ContainerStateTerminated? Reported(ContainerRecord record, ContainerStatus? previous) =>
        new[] { previous?.State?.Terminated, previous?.LastState?.Terminated }
            .FirstOrDefault(end => end?.FinishedAt is not null && end.ContainerID == IdOf(record));

    private static ContainerStateTerminated Lost(ContainerStatus previous) =>
        Lost(previous.ContainerID, previous.State?.Running?.StartedAt);

    private static ContainerStateTerminated Lost(string? id, Time? startedAt) =>
        PodEnd.Unknown with { StartedAt = startedAt, ContainerID = id };

    private static VolumeMountStatus MountStatus(VolumeMount mount) => new()
    {
        Name = mount.Name,
        MountPath = mount.MountPath,
        ReadOnly = mount.ReadOnly,
        RecursiveReadOnly = mount.ReadOnly == true ? "Disabled" : null,
    };
}
