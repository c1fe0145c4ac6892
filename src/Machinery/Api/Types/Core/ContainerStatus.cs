using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("What the kubelet last saw of a container.")]
[ApiType("io.k8s.api.core.v1.ContainerStatus")]
public sealed partial record ContainerStatus : ApiRecord
{
    [Doc("The container's name.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("What the container is doing now.")]
    [JsonPropertyName("state"), Field(2, Zero = Zero.Implied)]
    public ContainerState? State { get; init; }

    [Doc("How its previous run ended.")]
    [JsonPropertyName("lastState"), Field(3, Zero = Zero.Implied)]
    public ContainerState? LastState { get; init; }

    [Doc("Whether it passes its readiness probe.")]
    [JsonPropertyName("ready"), Field(4, Required = true)]
    public bool Ready { get; init; }

    [Doc("How often it was started again.")]
    [JsonPropertyName("restartCount"), Field(5, Required = true)]
    public int RestartCount { get; init; }

    [Doc("The image it runs.")]
    [JsonPropertyName("image"), Field(6, Required = true)]
    public string Image { get => field ?? ""; init; }

    [Doc("The image's digest.")]
    [JsonPropertyName("imageID"), Field(7, Required = true)]
    public string ImageID { get => field ?? ""; init; }

    [Doc("Runtime and id, as type://id.")]
    [JsonPropertyName("containerID"), Field(8)]
    public string? ContainerID { get; init; }

    [Doc("Whether it passed its startup probe.")]
    [JsonPropertyName("started"), Field(9)]
    public bool? Started { get; init; }

    [Doc("The requests that the kubelet has reserved for the container; during a resize they can differ from the spec.")]
    [JsonPropertyName("allocatedResources"), Field(10)]
    public IReadOnlyDictionary<string, Quantity>? AllocatedResources { get; init; }

    [Doc("The requests and limits that are in effect on the running container.")]
    [JsonPropertyName("resources"), Field(11)]
    public ResourceRequirements? Resources { get; init; }

    [Doc("How the container's volumes were actually mounted.")]
    [JsonPropertyName("volumeMounts"), Field(12, MergeKey = "mountPath", Strategy = "merge", List = "map", Keys = ["mountPath"])]
    public IReadOnlyList<VolumeMountStatus>? VolumeMounts { get; init; }

    [Doc("The user and groups that the container's first process was started with.")]
    [JsonPropertyName("user"), Field(13)]
    public ContainerUser? User { get; init; }

    [Doc("The health of the devices that the container has been given.")]
    [JsonPropertyName("allocatedResourcesStatus"), Field(14, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<ResourceStatus>? AllocatedResourcesStatus { get; init; }

    [Doc("The signal that will be used to stop the container, such as SIGTERM.")]
    [JsonPropertyName("stopSignal"), Field(15, Zero = Zero.Kept)]
    public string? StopSignal { get; init; }
}

[Doc("Whether a container is waiting, running or terminated. Only one of the members is set.")]
[ApiType("io.k8s.api.core.v1.ContainerState")]
public sealed partial record ContainerState : ApiRecord
{
    [Doc("Set while the container is not running yet, for example during the image pull or a back-off.")]
    [JsonPropertyName("waiting"), Field(1)]
    public ContainerStateWaiting? Waiting { get; init; }

    [Doc("Set while the container's process is running.")]
    [JsonPropertyName("running"), Field(2)]
    public ContainerStateRunning? Running { get; init; }

    [Doc("Set once the container's process has ended.")]
    [JsonPropertyName("terminated"), Field(3)]
    public ContainerStateTerminated? Terminated { get; init; }
}

[Doc("Why a container is not running yet, or not running again yet.")]
[ApiType("io.k8s.api.core.v1.ContainerStateWaiting")]
public sealed partial record ContainerStateWaiting : ApiRecord
{
    [Doc("One word, such as ContainerCreating or CrashLoopBackOff.")]
    [JsonPropertyName("reason"), Field(1)]
    public string? Reason { get; init; }

    [Doc("Details of the reason, such as the error of a failed image pull.")]
    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }
}

[Doc("The state of a container whose process has started and not ended.")]
[ApiType("io.k8s.api.core.v1.ContainerStateRunning")]
public sealed partial record ContainerStateRunning : ApiRecord
{
    [Doc("When the present run of the container began.")]
    [JsonPropertyName("startedAt"), Field(1, Zero = Zero.Null)]
    public Time? StartedAt { get; init; }
}

[Doc("How and when a run of a container ended.")]
[ApiType("io.k8s.api.core.v1.ContainerStateTerminated")]
public sealed partial record ContainerStateTerminated : ApiRecord
{
    [Doc("Exit status of the last run.")]
    [JsonPropertyName("exitCode"), Field(1, Required = true)]
    public int ExitCode { get; init; }

    [Doc("Signal that ended it.")]
    [JsonPropertyName("signal"), Field(2, Zero = Zero.Omitted)]
    public int? Signal { get; init; }

    [Doc("One word, such as Completed, Error or OOMKilled.")]
    [JsonPropertyName("reason"), Field(3)]
    public string? Reason { get; init; }

    [Doc("What the container wrote to its terminationMessagePath, or why it could not start.")]
    [JsonPropertyName("message"), Field(4)]
    public string? Message { get; init; }

    [Doc("When this run of the container began.")]
    [JsonPropertyName("startedAt"), Field(5, Zero = Zero.Null)]
    public Time? StartedAt { get; init; }

    [Doc("When this run of the container ended.")]
    [JsonPropertyName("finishedAt"), Field(6, Zero = Zero.Null)]
    public Time? FinishedAt { get; init; }

    [Doc("The runtime's id of the container that ended, such as containerd://ID.")]
    [JsonPropertyName("containerID"), Field(7)]
    public string? ContainerID { get; init; }
}

[Doc("The identity with which a container's first process was started.")]
[ApiType("io.k8s.api.core.v1.ContainerUser")]
public sealed partial record ContainerUser : ApiRecord
{
    [Doc("The numeric user and groups, on a Linux node.")]
    [JsonPropertyName("linux"), Field(1)]
    public LinuxContainerUser? Linux { get; init; }
}

[Doc("The numeric ids with which a container's first process was started; it may have changed them since.")]
[ApiType("io.k8s.api.core.v1.LinuxContainerUser")]
public sealed partial record LinuxContainerUser : ApiRecord
{
    [Doc("The user id of the process; 0 is root.")]
    [JsonPropertyName("uid"), Field(1, Required = true)]
    public long Uid { get; init; }

    [Doc("The id of the process's primary group.")]
    [JsonPropertyName("gid"), Field(2, Required = true)]
    public long Gid { get; init; }

    [Doc("The ids of the further groups that the process is a member of.")]
    [JsonPropertyName("supplementalGroups"), Field(3, List = "atomic")]
    public IReadOnlyList<long>? SupplementalGroups { get; init; }
}

[Doc("The health of the devices that a container got for one resource or claim.")]
[ApiType("io.k8s.api.core.v1.ResourceStatus")]
public sealed partial record ResourceStatus : ApiRecord
{
    [Doc("The resource, such as example.com/gpu, or claim:CLAIM/REQUEST for the devices of a claim.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("One entry for each device.")]
    [JsonPropertyName("resources"), Field(2, List = "map", Keys = ["resourceID"])]
    public IReadOnlyList<ResourceHealth>? Resources { get; init; }
}

[Doc("The health of one device, as its plugin or driver reports it.")]
[ApiType("io.k8s.api.core.v1.ResourceHealth")]
public sealed partial record ResourceHealth : ApiRecord
{
    [Doc("The id by which the plugin or driver knows the device.")]
    [JsonPropertyName("resourceID"), Field(1, Required = true)]
    public string ResourceID { get => field ?? ""; init; }

    [Doc("Healthy, Unhealthy, or Unknown if the plugin or driver does not report.")]
    [JsonPropertyName("health"), Field(2)]
    public string? Health { get; init; }

    [Doc("The driver's explanation of the health, if it gives one.")]
    [JsonPropertyName("message"), Field(6, Zero = Zero.Kept)]
    public string? Message { get; init; }
}

[Doc("How one volume is mounted in a running container.")]
[ApiType("io.k8s.api.core.v1.VolumeMountStatus")]
public sealed partial record VolumeMountStatus : ApiRecord
{
    [Doc("The entry of the pod's spec.volumes that is mounted.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Where the volume appears in the container.")]
    [JsonPropertyName("mountPath"), Field(2, Required = true)]
    public string MountPath { get => field ?? ""; init; }

    [Doc("True if the container cannot write to the mount.")]
    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("Enabled if the mounts below a read-only mount are read-only too, otherwise Disabled. Unset for a writable mount.")]
    [JsonPropertyName("recursiveReadOnly"), Field(4, Zero = Zero.Kept)]
    public string? RecursiveReadOnly { get; init; }

    [Doc("Details that depend on the type of the volume.")]
    [JsonPropertyName("volumeStatus"), Field(5)]
    public VolumeStatus? VolumeStatus { get; init; }
}

[Doc("Details of a mounted volume that depend on its type.")]
[ApiType("io.k8s.api.core.v1.VolumeStatus")]
public sealed partial record VolumeStatus : ApiRecord
{
    [Doc("Which image was mounted, if this is an image volume.")]
    [JsonPropertyName("image"), Field(1)]
    public ImageVolumeStatus? Image { get; init; }
}

[Doc("The image that an image volume was resolved to.")]
[ApiType("io.k8s.api.core.v1.ImageVolumeStatus")]
public sealed partial record ImageVolumeStatus : ApiRecord
{
    [Doc("The mounted image with its digest, which stays exact even if the tag moves.")]
    [JsonPropertyName("imageRef"), Field(1, Required = true)]
    public string ImageRef { get => field ?? ""; init; }
}
