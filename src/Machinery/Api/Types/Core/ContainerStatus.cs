using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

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

    [JsonPropertyName("allocatedResources"), Field(10)]
    public IReadOnlyDictionary<string, Quantity>? AllocatedResources { get; init; }

    [JsonPropertyName("resources"), Field(11)]
    public ResourceRequirements? Resources { get; init; }

    [JsonPropertyName("volumeMounts"), Field(12, MergeKey = "mountPath", Strategy = "merge", List = "map", Keys = ["mountPath"])]
    public IReadOnlyList<VolumeMountStatus>? VolumeMounts { get; init; }

    [JsonPropertyName("user"), Field(13)]
    public ContainerUser? User { get; init; }

    [JsonPropertyName("allocatedResourcesStatus"), Field(14, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<ResourceStatus>? AllocatedResourcesStatus { get; init; }

    [JsonPropertyName("stopSignal"), Field(15, Zero = Zero.Kept)]
    public string? StopSignal { get; init; }
}

[ApiType("io.k8s.api.core.v1.ContainerState")]
public sealed partial record ContainerState : ApiRecord
{
    [Doc("It has not started yet.")]
    [JsonPropertyName("waiting"), Field(1)]
    public ContainerStateWaiting? Waiting { get; init; }

    [Doc("It runs.")]
    [JsonPropertyName("running"), Field(2)]
    public ContainerStateRunning? Running { get; init; }

    [Doc("It has ended.")]
    [JsonPropertyName("terminated"), Field(3)]
    public ContainerStateTerminated? Terminated { get; init; }
}

[ApiType("io.k8s.api.core.v1.ContainerStateWaiting")]
public sealed partial record ContainerStateWaiting : ApiRecord
{
    [Doc("One word, such as ContainerCreating or CrashLoopBackOff.")]
    [JsonPropertyName("reason"), Field(1)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.core.v1.ContainerStateRunning")]
public sealed partial record ContainerStateRunning : ApiRecord
{
    [JsonPropertyName("startedAt"), Field(1, Zero = Zero.Null)]
    public Time? StartedAt { get; init; }
}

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

    [JsonPropertyName("message"), Field(4)]
    public string? Message { get; init; }

    [JsonPropertyName("startedAt"), Field(5, Zero = Zero.Null)]
    public Time? StartedAt { get; init; }

    [JsonPropertyName("finishedAt"), Field(6, Zero = Zero.Null)]
    public Time? FinishedAt { get; init; }

    [JsonPropertyName("containerID"), Field(7)]
    public string? ContainerID { get; init; }
}

[ApiType("io.k8s.api.core.v1.ContainerUser")]
public sealed partial record ContainerUser : ApiRecord
{
    [JsonPropertyName("linux"), Field(1)]
    public LinuxContainerUser? Linux { get; init; }
}

[ApiType("io.k8s.api.core.v1.LinuxContainerUser")]
public sealed partial record LinuxContainerUser : ApiRecord
{
    [JsonPropertyName("uid"), Field(1, Required = true)]
    public long Uid { get; init; }

    [JsonPropertyName("gid"), Field(2, Required = true)]
    public long Gid { get; init; }

    [JsonPropertyName("supplementalGroups"), Field(3, List = "atomic")]
    public IReadOnlyList<long>? SupplementalGroups { get; init; }
}

[ApiType("io.k8s.api.core.v1.ResourceStatus")]
public sealed partial record ResourceStatus : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("resources"), Field(2, List = "map", Keys = ["resourceID"])]
    public IReadOnlyList<ResourceHealth>? Resources { get; init; }
}

[ApiType("io.k8s.api.core.v1.ResourceHealth")]
public sealed partial record ResourceHealth : ApiRecord
{
    [JsonPropertyName("resourceID"), Field(1, Required = true)]
    public string ResourceID { get => field ?? ""; init; }

    [JsonPropertyName("health"), Field(2)]
    public string? Health { get; init; }

    [JsonPropertyName("message"), Field(6, Zero = Zero.Kept)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.core.v1.VolumeMountStatus")]
public sealed partial record VolumeMountStatus : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("mountPath"), Field(2, Required = true)]
    public string MountPath { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("recursiveReadOnly"), Field(4, Zero = Zero.Kept)]
    public string? RecursiveReadOnly { get; init; }

    [JsonPropertyName("volumeStatus"), Field(5)]
    public VolumeStatus? VolumeStatus { get; init; }
}

[ApiType("io.k8s.api.core.v1.VolumeStatus")]
public sealed partial record VolumeStatus : ApiRecord
{
    [JsonPropertyName("image"), Field(1)]
    public ImageVolumeStatus? Image { get; init; }
}

[ApiType("io.k8s.api.core.v1.ImageVolumeStatus")]
public sealed partial record ImageVolumeStatus : ApiRecord
{
    [JsonPropertyName("imageRef"), Field(1, Required = true)]
    public string ImageRef { get => field ?? ""; init; }
}
