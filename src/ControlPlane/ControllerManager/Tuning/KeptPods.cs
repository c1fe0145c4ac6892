using System.Collections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Tuning;

/// <summary>
/// What the controller manager keeps of a pod. Members that differ between replicas and that no controller reads are dropped: volume
/// mounts, projected volumes, the current IDs and start times of containers, and the times of four conditions. Most of the rest is then
/// shared with the replicas. Reading the mounts throws, so such a pod cannot be serialized and written back. Templates are complete.
/// </summary>
public static class KeptPods
{
    /// <summary>A new reader, for all informers of one controller manager.</summary>
    public static ObjectReader Reader => ObjectReader.Sharing<Pod>(Trim);

    private static Pod Trim(Pod pod) => pod with { Spec = Trim(pod.Spec), Status = Trim(pod.Status) };

    private static PodSpec? Trim(PodSpec? spec) => spec is null ? null : spec with
    {
        Containers = Trim(spec.Containers)!,
        InitContainers = Trim(spec.InitContainers),
        Volumes = spec.Volumes is { } volumes ? SharedValues.List([.. volumes.Where(v => v.Projected is null)]) : null,
        SecurityContext = SharedValues.Of(spec.SecurityContext),
        Affinity = SharedValues.Of(spec.Affinity),
    };

    private static IReadOnlyList<Container>? Trim(IReadOnlyList<Container>? containers) =>
        containers is null ? null : SharedValues.List([.. containers.Select(c => c with { VolumeMounts = NotKept<VolumeMount>.List })]);

    private static PodStatus? Trim(PodStatus? status) => status is null ? null : status with
    {
        Conditions = status.Conditions is { } conditions ? conditions.Select(Trim).ToArray() : null,
        ContainerStatuses = Trim(status.ContainerStatuses),
        InitContainerStatuses = Trim(status.InitContainerStatuses),
    };

    private static PodCondition Trim(PodCondition condition) =>
        condition.Type is "PodScheduled" or "PodReadyToStartContainers" or "Initialized" or "ContainersReady"
            ? SharedValues.Of(condition with { LastTransitionTime = null })
            : condition;

    private static IReadOnlyList<ContainerStatus>? Trim(IReadOnlyList<ContainerStatus>? statuses) =>
        statuses is null ? null : SharedValues.List([.. statuses.Select(Trim)]);

    private static ContainerStatus Trim(ContainerStatus status) => status with
    {
        ContainerID = null,
        VolumeMounts = NotKept<VolumeMountStatus>.List,
        State = status.State is { Running: { } running } state ? state with { Running = running with { StartedAt = null } } : status.State,
        LastState = SharedValues.Of(status.LastState),
        Resources = SharedValues.Of(status.Resources),
        User = SharedValues.Of(status.User),
    };

    private sealed class NotKept<T> : IReadOnlyList<T>
    {
        public static NotKept<T> List { get; } = new();

        public int Count => throw Error();

        public T this[int index] => throw Error();

        public IEnumerator<T> GetEnumerator() => throw Error();

        IEnumerator IEnumerable.GetEnumerator() => throw Error();

        private static InvalidOperationException Error() =>
            new("the controller manager does not keep the volume mounts of pods: patch the pod, or get it from the API server first");
    }
}
