using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("The observed state of a pod; it may lag behind the node.")]
[ApiType("io.k8s.api.core.v1.PodStatus")]
public sealed partial record PodStatus : ApiRecord
{
    [Doc("Where the pod is in its life, in one word.")]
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

    [JsonPropertyName("resize"), Field(14)]
    public string? Resize { get; init; }

    [JsonPropertyName("resourceClaimStatuses"), Field(15, MergeKey = "name", Strategy = "merge,retainKeys", List = "map", Keys = ["name"])]
    public IReadOnlyList<PodResourceClaimStatus>? ResourceClaimStatuses { get; init; }

    [Doc("All addresses of the node.")]
    [JsonPropertyName("hostIPs"), Field(16, MergeKey = "ip", Strategy = "merge", List = "atomic")]
    public IReadOnlyList<HostIP>? HostIPs { get; init; }

    [Doc("The generation this status was written for.")]
    [JsonPropertyName("observedGeneration"), Field(17, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [JsonPropertyName("extendedResourceClaimStatus"), Field(18)]
    public PodExtendedResourceClaimStatus? ExtendedResourceClaimStatus { get; init; }

    [JsonPropertyName("allocatedResources"), Field(19)]
    public IReadOnlyDictionary<string, Quantity>? AllocatedResources { get; init; }

    [JsonPropertyName("resources"), Field(20)]
    public ResourceRequirements? Resources { get; init; }

    [JsonPropertyName("nodeAllocatableResourceClaimStatuses"), Field(21, List = "atomic")]
    public IReadOnlyList<NodeAllocatableResourceClaimStatus>? NodeAllocatableResourceClaimStatuses { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodCondition")]
public sealed partial record PodCondition : ApiRecord
{
    [Doc("Name of the condition.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("True, False or Unknown.")]
    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [Doc("When the condition was last checked.")]
    [JsonPropertyName("lastProbeTime"), Field(3, Zero = Zero.Null)]
    public Time? LastProbeTime { get; init; }

    [Doc("When the status last changed.")]
    [JsonPropertyName("lastTransitionTime"), Field(4, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [Doc("One CamelCase word for the last change.")]
    [JsonPropertyName("reason"), Field(5)]
    public string? Reason { get; init; }

    [Doc("Human-readable details of the last change.")]
    [JsonPropertyName("message"), Field(6)]
    public string? Message { get; init; }

    [JsonPropertyName("observedGeneration"), Field(7, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodIP")]
public sealed partial record PodIP : ApiRecord
{
    [JsonPropertyName("ip"), Field(1, Required = true)]
    public string Ip { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.HostIP")]
public sealed partial record HostIP : ApiRecord
{
    [JsonPropertyName("ip"), Field(1, Required = true)]
    public string Ip { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.PodResourceClaimStatus")]
public sealed partial record PodResourceClaimStatus : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("resourceClaimName"), Field(2, Zero = Zero.Kept)]
    public string? ResourceClaimName { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodExtendedResourceClaimStatus")]
public sealed partial record PodExtendedResourceClaimStatus : ApiRecord
{
    [JsonPropertyName("requestMappings"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<ContainerExtendedResourceRequest> RequestMappings { get => field ?? []; init; }

    [JsonPropertyName("resourceClaimName"), Field(2, Required = true)]
    public string ResourceClaimName { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.ContainerExtendedResourceRequest")]
public sealed partial record ContainerExtendedResourceRequest : ApiRecord
{
    [JsonPropertyName("containerName"), Field(1, Required = true)]
    public string ContainerName { get => field ?? ""; init; }

    [JsonPropertyName("resourceName"), Field(2, Required = true)]
    public string ResourceName { get => field ?? ""; init; }

    [JsonPropertyName("requestName"), Field(3, Required = true)]
    public string RequestName { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus")]
public sealed partial record NodeAllocatableResourceClaimStatus : ApiRecord
{
    [JsonPropertyName("resourceClaimName"), Field(1, Required = true)]
    public string ResourceClaimName { get => field ?? ""; init; }

    [JsonPropertyName("containers"), Field(2, List = "set")]
    public IReadOnlyList<string>? Containers { get; init; }

    [JsonPropertyName("resources"), Field(3, Required = true)]
    public IReadOnlyDictionary<string, Quantity>? Resources { get; init; }
}
