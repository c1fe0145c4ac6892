using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.NodeStatus")]
public sealed partial record NodeStatus : ApiRecord
{
    [Doc("All resources of the node.")]
    [JsonPropertyName("capacity"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Capacity { get; init; }

    [Doc("Resources that pods may use.")]
    [JsonPropertyName("allocatable"), Field(2)]
    public IReadOnlyDictionary<string, Quantity>? Allocatable { get; init; }

    [JsonPropertyName("phase"), Field(3)]
    public string? Phase { get; init; }

    [Doc("Conditions such as Ready, MemoryPressure and DiskPressure.")]
    [JsonPropertyName("conditions"), Field(4, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<NodeCondition>? Conditions { get; init; }

    [Doc("Host name and addresses.")]
    [JsonPropertyName("addresses"), Field(5, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<NodeAddress>? Addresses { get; init; }

    [Doc("Ports of the daemons on the node.")]
    [JsonPropertyName("daemonEndpoints"), Field(6, Zero = Zero.Implied)]
    public NodeDaemonEndpoints? DaemonEndpoints { get; init; }

    [Doc("Ids and versions of the machine and its software.")]
    [JsonPropertyName("nodeInfo"), Field(7, Zero = Zero.Implied)]
    public NodeSystemInfo? NodeInfo { get; init; }

    [Doc("Images present on the node.")]
    [JsonPropertyName("images"), Field(8, List = "atomic")]
    public IReadOnlyList<ContainerImage>? Images { get; init; }

    [JsonPropertyName("volumesInUse"), Field(9, List = "atomic")]
    public IReadOnlyList<string>? VolumesInUse { get; init; }

    [JsonPropertyName("volumesAttached"), Field(10, List = "atomic")]
    public IReadOnlyList<AttachedVolume>? VolumesAttached { get; init; }

    [JsonPropertyName("config"), Field(11)]
    public NodeConfigStatus? Config { get; init; }

    [JsonPropertyName("runtimeHandlers"), Field(12, List = "atomic")]
    public IReadOnlyList<NodeRuntimeHandler>? RuntimeHandlers { get; init; }

    [JsonPropertyName("features"), Field(13)]
    public NodeFeatures? Features { get; init; }

    [JsonPropertyName("declaredFeatures"), Field(14, List = "atomic")]
    public IReadOnlyList<string>? DeclaredFeatures { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeCondition")]
public sealed partial record NodeCondition : ApiRecord
{
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastHeartbeatTime"), Field(3, Zero = Zero.Null)]
    public Time? LastHeartbeatTime { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(4, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(5)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(6)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeAddress")]
public sealed partial record NodeAddress : ApiRecord
{
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("address"), Field(2, Required = true)]
    public string Address { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.NodeSystemInfo")]
public sealed partial record NodeSystemInfo : ApiRecord
{
    [JsonPropertyName("machineID"), Field(1, Required = true)]
    public string MachineID { get => field ?? ""; init; }

    [JsonPropertyName("systemUUID"), Field(2, Required = true)]
    public string SystemUUID { get => field ?? ""; init; }

    [JsonPropertyName("bootID"), Field(3, Required = true)]
    public string BootID { get => field ?? ""; init; }

    [JsonPropertyName("kernelVersion"), Field(4, Required = true)]
    public string KernelVersion { get => field ?? ""; init; }

    [JsonPropertyName("osImage"), Field(5, Required = true)]
    public string OsImage { get => field ?? ""; init; }

    [JsonPropertyName("containerRuntimeVersion"), Field(6, Required = true)]
    public string ContainerRuntimeVersion { get => field ?? ""; init; }

    [JsonPropertyName("kubeletVersion"), Field(7, Required = true)]
    public string KubeletVersion { get => field ?? ""; init; }

    [JsonPropertyName("kubeProxyVersion"), Field(8, Required = true)]
    public string KubeProxyVersion { get => field ?? ""; init; }

    [JsonPropertyName("operatingSystem"), Field(9, Required = true)]
    public string OperatingSystem { get => field ?? ""; init; }

    [JsonPropertyName("architecture"), Field(10, Required = true)]
    public string Architecture { get => field ?? ""; init; }

    [JsonPropertyName("swap"), Field(11)]
    public NodeSwapStatus? Swap { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeSwapStatus")]
public sealed partial record NodeSwapStatus : ApiRecord
{
    [JsonPropertyName("capacity"), Field(1)]
    public long? Capacity { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeDaemonEndpoints")]
public sealed partial record NodeDaemonEndpoints : ApiRecord
{
    [JsonPropertyName("kubeletEndpoint"), Field(1, Zero = Zero.Implied)]
    public DaemonEndpoint? KubeletEndpoint { get; init; }
}

[ApiType("io.k8s.api.core.v1.DaemonEndpoint")]
public sealed partial record DaemonEndpoint : ApiRecord
{
    [JsonPropertyName("Port"), Field(1, Required = true)]
    public int Port { get; init; }
}

[ApiType("io.k8s.api.core.v1.ContainerImage")]
public sealed partial record ContainerImage : ApiRecord
{
    [JsonPropertyName("names"), Field(1, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<string>? Names { get; init; }

    [JsonPropertyName("sizeBytes"), Field(2, Zero = Zero.Omitted)]
    public long? SizeBytes { get; init; }
}

[ApiType("io.k8s.api.core.v1.AttachedVolume")]
public sealed partial record AttachedVolume : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("devicePath"), Field(2, Required = true)]
    public string DevicePath { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.NodeConfigStatus")]
public sealed partial record NodeConfigStatus : ApiRecord
{
    [JsonPropertyName("assigned"), Field(1)]
    public NodeConfigSource? Assigned { get; init; }

    [JsonPropertyName("active"), Field(2)]
    public NodeConfigSource? Active { get; init; }

    [JsonPropertyName("lastKnownGood"), Field(3)]
    public NodeConfigSource? LastKnownGood { get; init; }

    [JsonPropertyName("error"), Field(4)]
    public string? Error { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeFeatures")]
public sealed partial record NodeFeatures : ApiRecord
{
    [JsonPropertyName("supplementalGroupsPolicy"), Field(1)]
    public bool? SupplementalGroupsPolicy { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeRuntimeHandler")]
public sealed partial record NodeRuntimeHandler : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Zero = Zero.Implied)]
    public string? Name { get; init; }

    [JsonPropertyName("features"), Field(2)]
    public NodeRuntimeHandlerFeatures? Features { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeRuntimeHandlerFeatures")]
public sealed partial record NodeRuntimeHandlerFeatures : ApiRecord
{
    [JsonPropertyName("recursiveReadOnlyMounts"), Field(1)]
    public bool? RecursiveReadOnlyMounts { get; init; }

    [JsonPropertyName("userNamespaces"), Field(2)]
    public bool? UserNamespaces { get; init; }
}
