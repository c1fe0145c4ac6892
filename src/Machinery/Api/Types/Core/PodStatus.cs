using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("The observed state of a pod; it may lag behind the node.")]
[ApiType("io.k8s.api.core.v1.PodStatus")]
public sealed partial record PodStatus : ApiRecord
{
    [Doc("A one-word summary: Pending until the containers start, then Running, and finally Succeeded or Failed. It can also be Unknown.")]
    [Enum("Pending", "Running", "Succeeded", "Failed", "Unknown")]
    [JsonPropertyName("phase"), Field(1)]
    public string? Phase { get; init; }

    [Doc("Conditions such as PodScheduled, Initialized, ContainersReady and Ready.")]
    [JsonPropertyName("conditions"), Field(2, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<PodCondition>? Conditions { get; init; }

    [Doc("A human-readable explanation of why the pod is in this state.")]
    [JsonPropertyName("message"), Field(3)]
    public string? Message { get; init; }

    [Doc("One CamelCase word for why the pod is in this state.")]
    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [Doc("Address of the node.")]
    [JsonPropertyName("hostIP"), Field(5)]
    public string? HostIP { get; init; }

    [Doc("Address of the pod inside the cluster.")]
    [JsonPropertyName("podIP"), Field(6)]
    public string? PodIP { get; init; }

    [Doc("When the kubelet took up the pod.")]
    [JsonPropertyName("startTime"), Field(7)]
    public Time? StartTime { get; init; }

    [Doc("State of each container.")]
    [JsonPropertyName("containerStatuses"), Field(8, List = "atomic")]
    public IReadOnlyList<ContainerStatus>? ContainerStatuses { get; init; }

    [Doc("Quality of service, derived from requests and limits.")]
    [Enum("BestEffort", "Burstable", "Guaranteed")]
    [JsonPropertyName("qosClass"), Field(9)]
    public string? QosClass { get; init; }

    [Doc("State of each init container.")]
    [JsonPropertyName("initContainerStatuses"), Field(10, List = "atomic")]
    public IReadOnlyList<ContainerStatus>? InitContainerStatuses { get; init; }

    [Doc("The node where room is being made for the pod by preemption.")]
    [JsonPropertyName("nominatedNodeName"), Field(11)]
    public string? NominatedNodeName { get; init; }

    [Doc("All addresses of the pod, the first equal to podIP.")]
    [JsonPropertyName("podIPs"), Field(12, MergeKey = "ip", Strategy = "merge", List = "map", Keys = ["ip"])]
    public IReadOnlyList<PodIP>? PodIPs { get; init; }

    [Doc("State of each ephemeral container.")]
    [JsonPropertyName("ephemeralContainerStatuses"), Field(13, List = "atomic")]
    public IReadOnlyList<ContainerStatus>? EphemeralContainerStatuses { get; init; }

    [Doc("Deprecated: the conditions PodResizePending and PodResizeInProgress show the state of a resize.")]
    [JsonPropertyName("resize"), Field(14)]
    public string? Resize { get; init; }

    [Doc("The ResourceClaims that were made for the pod from templates.")]
    [JsonPropertyName("resourceClaimStatuses"), Field(15, MergeKey = "name", Strategy = "merge,retainKeys", List = "map", Keys = ["name"])]
    public IReadOnlyList<PodResourceClaimStatus>? ResourceClaimStatuses { get; init; }

    [Doc("All addresses of the node.")]
    [JsonPropertyName("hostIPs"), Field(16, MergeKey = "ip", Strategy = "merge", List = "atomic")]
    public IReadOnlyList<HostIP>? HostIPs { get; init; }

    [Doc("The generation this status was written for.")]
    [JsonPropertyName("observedGeneration"), Field(17, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [Doc("The ResourceClaim that the scheduler made for extended resources, such as example.com/gpu, that devices provide.")]
    [JsonPropertyName("extendedResourceClaimStatus"), Field(18)]
    public PodExtendedResourceClaimStatus? ExtendedResourceClaimStatus { get; init; }

    [Doc("The requests that the kubelet has reserved for the whole pod.")]
    [JsonPropertyName("allocatedResources"), Field(19)]
    public IReadOnlyDictionary<string, Quantity>? AllocatedResources { get; init; }

    [Doc("The requests and limits that are in effect on the pod as a whole.")]
    [JsonPropertyName("resources"), Field(20)]
    public ResourceRequirements? Resources { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("nodeAllocatableResourceClaimStatuses")]
    [Field(21, MergeKey = "resourceClaimName", Strategy = "merge", List = "map", Keys = ["resourceClaimName"])]
    public IReadOnlyList<NodeAllocatableResourceClaimStatus>? NodeAllocatableResourceClaimStatuses { get; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("volumeHealth"), Field(22, List = "map", Keys = ["name"])]
    public IReadOnlyList<PodVolumeHealth>? VolumeHealth { get; init; }
}

[Doc("One aspect of a pod's state, such as whether it is scheduled or ready.")]
[ApiType("io.k8s.api.core.v1.PodCondition")]
public sealed partial record PodCondition : ApiRecord
{
    [Doc("The aspect, such as PodScheduled, Initialized, ContainersReady or Ready.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastProbeTime"), Field(3, Zero = Zero.Null)]
    public Time? LastProbeTime { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(4, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(5)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(6)]
    public string? Message { get; init; }

    [JsonPropertyName("observedGeneration"), Field(7, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }
}

[Doc("One address of a pod, which has at most one for IPv4 and one for IPv6.")]
[ApiType("io.k8s.api.core.v1.PodIP")]
public sealed partial record PodIP : ApiRecord
{
    [Doc("The IPv4 or IPv6 address at which other pods reach this pod.")]
    [JsonPropertyName("ip"), Field(1, Required = true)]
    public string Ip { get => field ?? ""; init; }
}

[Doc("One address of the node that runs a pod.")]
[ApiType("io.k8s.api.core.v1.HostIP")]
public sealed partial record HostIP : ApiRecord
{
    [Doc("The IPv4 or IPv6 address of the node.")]
    [JsonPropertyName("ip"), Field(1, Required = true)]
    public string Ip { get => field ?? ""; init; }
}

[Doc("Says which ResourceClaim was made for one of a pod's claim templates.")]
[ApiType("io.k8s.api.core.v1.PodResourceClaimStatus")]
public sealed partial record PodResourceClaimStatus : ApiRecord
{
    [Doc("The entry of the pod's spec.resourceClaims that this is about.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The ResourceClaim that was made; unset if none was needed.")]
    [JsonPropertyName("resourceClaimName"), Field(2, Zero = Zero.Kept)]
    public string? ResourceClaimName { get; init; }
}

[Doc("The ResourceClaim through which a pod gets extended resources, such as example.com/gpu.")]
[ApiType("io.k8s.api.core.v1.PodExtendedResourceClaimStatus")]
public sealed partial record PodExtendedResourceClaimStatus : ApiRecord
{
    [Doc("Which request of the claim stands for which resource of which container.")]
    [JsonPropertyName("requestMappings"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<ContainerExtendedResourceRequest> RequestMappings { get => field ?? []; init; }

    [Doc("The ResourceClaim that the scheduler made, in the pod's namespace.")]
    [JsonPropertyName("resourceClaimName"), Field(2, Required = true)]
    public string ResourceClaimName { get => field ?? ""; init; }
}

[Doc("Connects an extended resource of a container with a request in a generated ResourceClaim.")]
[ApiType("io.k8s.api.core.v1.ContainerExtendedResourceRequest")]
public sealed partial record ContainerExtendedResourceRequest : ApiRecord
{
    [Doc("The container that asks for the resource.")]
    [JsonPropertyName("containerName"), Field(1, Required = true)]
    public string ContainerName { get => field ?? ""; init; }

    [Doc("The extended resource that it asks for, such as example.com/gpu.")]
    [JsonPropertyName("resourceName"), Field(2, Required = true)]
    public string ResourceName { get => field ?? ""; init; }

    [Doc("The request in the ResourceClaim that provides the resource.")]
    [JsonPropertyName("requestName"), Field(3, Required = true)]
    public string RequestName { get => field ?? ""; init; }
}

[Doc("What one resource claim of a pod takes from the node's own resources, such as CPU and memory.")]
[ApiType("io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus")]
public sealed partial record NodeAllocatableResourceClaimStatus : ApiRecord
{
    [Doc("The ResourceClaim whose devices take the resources.")]
    [JsonPropertyName("resourceClaimName"), Field(1, Required = true)]
    public string ResourceClaimName { get => field ?? ""; init; }

    [Doc("The containers of the pod that use the claim.")]
    [JsonPropertyName("containers"), Field(2, List = "set")]
    public IReadOnlyList<string>? Containers { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("mapping"), Field(4, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<NodeAllocatableMappedResources>? Mapping { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("overhead"), Field(5, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<NodeAllocatableOverheadResources>? Overhead { get; init; }
}

[Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks.")]
[ApiType("io.k8s.api.core.v1.NodeAllocatableMappedResources")]
public sealed partial record NodeAllocatableMappedResources : ApiRecord
{
    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("quantity"), Field(2, Required = true)]
    public Quantity? Quantity { get; init; }
}

[Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks.")]
[ApiType("io.k8s.api.core.v1.NodeAllocatableOverheadResources")]
public sealed partial record NodeAllocatableOverheadResources : ApiRecord
{
    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("perPod"), Field(2)]
    public Quantity? PerPod { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("perContainer"), Field(3)]
    public Quantity? PerContainer { get; init; }
}

[Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks.")]
[ApiType("io.k8s.api.core.v1.PodVolumeHealth")]
public sealed partial record PodVolumeHealth : ApiRecord
{
    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("healthConditions"), Field(2, MergeKey = "status", Strategy = "merge", List = "map", Keys = ["status", "reason"])]
    public IReadOnlyList<VolumeHealthCondition>? HealthConditions { get; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("lastTransitionTime"), Field(3, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }
}
