using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("What a kubelet reports about its node: resources, health, addresses and software.")]
[ApiType("io.k8s.api.core.v1.NodeStatus")]
public sealed partial record NodeStatus : ApiRecord
{
    [Doc("All that the machine has of each resource, such as cpu, memory and pods.")]
    [JsonPropertyName("capacity"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Capacity { get; init; }

    [Doc("The part of the capacity that pods can request, after what is reserved for the system.")]
    [JsonPropertyName("allocatable"), Field(2)]
    public IReadOnlyDictionary<string, Quantity>? Allocatable { get; init; }

    [Doc("Once the stage of the node's life; no longer set. See the condition Ready.")]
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

    [Doc("The attachable volumes that the kubelet has mounted or is mounting, and that must not be detached.")]
    [JsonPropertyName("volumesInUse"), Field(9, List = "atomic")]
    public IReadOnlyList<string>? VolumesInUse { get; init; }

    [Doc("The disks that the control plane has connected to this machine, whether or not a pod has mounted them.")]
    [JsonPropertyName("volumesAttached"), Field(10, List = "atomic")]
    public IReadOnlyList<AttachedVolume>? VolumesAttached { get; init; }

    [Doc("Once the state of the kubelet's configuration from a ConfigMap; no longer set.")]
    [JsonPropertyName("config"), Field(11)]
    public NodeConfigStatus? Config { get; init; }

    [Doc("The handlers of the container runtime that a RuntimeClass can name, and what each supports.")]
    [JsonPropertyName("runtimeHandlers"), Field(12, List = "atomic")]
    public IReadOnlyList<NodeRuntimeHandler>? RuntimeHandlers { get; init; }

    [Doc("Optional features that the node's container runtime supports.")]
    [JsonPropertyName("features"), Field(13)]
    public NodeFeatures? Features { get; init; }

    [Doc("Newer Kubernetes features that the kubelet supports, so that pods that need one are placed only on such nodes.")]
    [JsonPropertyName("declaredFeatures"), Field(14, List = "atomic")]
    public IReadOnlyList<string>? DeclaredFeatures { get; init; }
}

[Doc("One aspect of a node's health.")]
[ApiType("io.k8s.api.core.v1.NodeCondition")]
public sealed partial record NodeCondition : ApiRecord
{
    [Doc("The aspect, such as Ready, MemoryPressure, DiskPressure, PIDPressure or NetworkUnavailable.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [Doc("When the condition was last reported, whether or not it had changed.")]
    [JsonPropertyName("lastHeartbeatTime"), Field(3, Zero = Zero.Null)]
    public Time? LastHeartbeatTime { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(4, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(5)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(6)]
    public string? Message { get; init; }
}

[Doc("One name or IP address of a node.")]
[ApiType("io.k8s.api.core.v1.NodeAddress")]
public sealed partial record NodeAddress : ApiRecord
{
    [Doc("What sort of address it is: InternalIP, ExternalIP, Hostname, InternalDNS or ExternalDNS.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("The IP address or the name, according to type.")]
    [JsonPropertyName("address"), Field(2, Required = true)]
    public string Address { get => field ?? ""; init; }
}

[Doc("The ids of a node's machine and the versions of its software.")]
[ApiType("io.k8s.api.core.v1.NodeSystemInfo")]
public sealed partial record NodeSystemInfo : ApiRecord
{
    [Doc("The id of the installed system, from /etc/machine-id.")]
    [JsonPropertyName("machineID"), Field(1, Required = true)]
    public string MachineID { get => field ?? ""; init; }

    [Doc("The id of the hardware or virtual machine, from its firmware.")]
    [JsonPropertyName("systemUUID"), Field(2, Required = true)]
    public string SystemUUID { get => field ?? ""; init; }

    [Doc("An id that changes each time the machine boots.")]
    [JsonPropertyName("bootID"), Field(3, Required = true)]
    public string BootID { get => field ?? ""; init; }

    [Doc("The release of the kernel, as uname -r prints it.")]
    [JsonPropertyName("kernelVersion"), Field(4, Required = true)]
    public string KernelVersion { get => field ?? ""; init; }

    [Doc("The distribution and its version, such as Debian GNU/Linux 13.")]
    [JsonPropertyName("osImage"), Field(5, Required = true)]
    public string OsImage { get => field ?? ""; init; }

    [Doc("The container runtime and its version, such as containerd://2.1.4.")]
    [JsonPropertyName("containerRuntimeVersion"), Field(6, Required = true)]
    public string ContainerRuntimeVersion { get => field ?? ""; init; }

    [Doc("The Kubernetes version of the kubelet, such as v1.36.2.")]
    [JsonPropertyName("kubeletVersion"), Field(7, Required = true)]
    public string KubeletVersion { get => field ?? ""; init; }

    [Doc("Deprecated and unreliable, because the kubelet does not know which kube-proxy runs.")]
    [JsonPropertyName("kubeProxyVersion"), Field(8, Required = true)]
    public string KubeProxyVersion { get => field ?? ""; init; }

    [Doc("The system that the node runs: linux or windows.")]
    [JsonPropertyName("operatingSystem"), Field(9, Required = true)]
    public string OperatingSystem { get => field ?? ""; init; }

    [Doc("The type of processor, such as amd64 or arm64.")]
    [JsonPropertyName("architecture"), Field(10, Required = true)]
    public string Architecture { get => field ?? ""; init; }

    [Doc("How much swap space the machine has.")]
    [JsonPropertyName("swap"), Field(11)]
    public NodeSwapStatus? Swap { get; init; }

    [Doc("Whether the kubelet runs without real root. The kubelets of MiniKube do not set it.")]
    [JsonPropertyName("runningInUserNamespace"), Field(12)]
    public bool? RunningInUserNamespace { get; init; }
}

[Doc("The swap space of a node.")]
[ApiType("io.k8s.api.core.v1.NodeSwapStatus")]
public sealed partial record NodeSwapStatus : ApiRecord
{
    [Doc("The size of all swap space, in bytes.")]
    [JsonPropertyName("capacity"), Field(1)]
    public long? Capacity { get; init; }
}

[Doc("The ports on which a node's daemons listen.")]
[ApiType("io.k8s.api.core.v1.NodeDaemonEndpoints")]
public sealed partial record NodeDaemonEndpoints : ApiRecord
{
    [Doc("Where the API server reaches the kubelet for logs, exec and port forwarding.")]
    [JsonPropertyName("kubeletEndpoint"), Field(1, Zero = Zero.Implied)]
    public DaemonEndpoint? KubeletEndpoint { get; init; }
}

[Doc("The port of one daemon on a node.")]
[ApiType("io.k8s.api.core.v1.DaemonEndpoint")]
public sealed partial record DaemonEndpoint : ApiRecord
{
    [Doc("The TCP port that the daemon listens on; usually 10250 for the kubelet.")]
    [JsonPropertyName("Port"), Field(1, Required = true)]
    public int Port { get; init; }
}

[Doc("An image that a node has already pulled.")]
[ApiType("io.k8s.api.core.v1.ContainerImage")]
public sealed partial record ContainerImage : ApiRecord
{
    [Doc("The references that lead to the image, by tag and by digest.")]
    [JsonPropertyName("names"), Field(1, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<string>? Names { get; init; }

    [Doc("How large the image is, in bytes.")]
    [JsonPropertyName("sizeBytes"), Field(2, Zero = Zero.Omitted)]
    public long? SizeBytes { get; init; }
}

[Doc("A volume that is attached to a node's machine.")]
[ApiType("io.k8s.api.core.v1.AttachedVolume")]
public sealed partial record AttachedVolume : ApiRecord
{
    [Doc("The volume's unique name, made of its plugin and its id.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The device under which the volume appears on the node; empty for CSI volumes.")]
    [JsonPropertyName("devicePath"), Field(2, Required = true)]
    public string DevicePath { get => field ?? ""; init; }
}

[Doc("The state of a kubelet's configuration from a ConfigMap. Kubernetes has removed this feature.")]
[ApiType("io.k8s.api.core.v1.NodeConfigStatus")]
public sealed partial record NodeConfigStatus : ApiRecord
{
    [Doc("The configuration that the kubelet was told to use; no longer set.")]
    [JsonPropertyName("assigned"), Field(1)]
    public NodeConfigSource? Assigned { get; init; }

    [Doc("The configuration that the kubelet was running with; no longer set.")]
    [JsonPropertyName("active"), Field(2)]
    public NodeConfigSource? Active { get; init; }

    [Doc("The configuration that the kubelet would fall back to; no longer set.")]
    [JsonPropertyName("lastKnownGood"), Field(3)]
    public NodeConfigSource? LastKnownGood { get; init; }

    [Doc("Why the assigned configuration could not be used; no longer set.")]
    [JsonPropertyName("error"), Field(4)]
    public string? Error { get; init; }
}

[Doc("Optional features of a node's container runtime that do not depend on the handler.")]
[ApiType("io.k8s.api.core.v1.NodeFeatures")]
public sealed partial record NodeFeatures : ApiRecord
{
    [Doc("True if the runtime honors a pod's supplementalGroupsPolicy and reports the user of each container.")]
    [JsonPropertyName("supplementalGroupsPolicy"), Field(1)]
    public bool? SupplementalGroupsPolicy { get; init; }
}

[Doc("One configuration of a node's container runtime, which a RuntimeClass can select.")]
[ApiType("io.k8s.api.core.v1.NodeRuntimeHandler")]
public sealed partial record NodeRuntimeHandler : ApiRecord
{
    [Doc("The value for a RuntimeClass's handler, such as runc; empty for the default handler.")]
    [JsonPropertyName("name"), Field(1, Zero = Zero.Implied)]
    public string? Name { get; init; }

    [Doc("Optional features that pods can use with this handler.")]
    [JsonPropertyName("features"), Field(2)]
    public NodeRuntimeHandlerFeatures? Features { get; init; }
}

[Doc("Optional features of one handler of a container runtime.")]
[ApiType("io.k8s.api.core.v1.NodeRuntimeHandlerFeatures")]
public sealed partial record NodeRuntimeHandlerFeatures : ApiRecord
{
    [Doc("True if volume mounts can use recursiveReadOnly.")]
    [JsonPropertyName("recursiveReadOnlyMounts"), Field(1)]
    public bool? RecursiveReadOnlyMounts { get; init; }

    [Doc("True if pods can run with hostUsers set to false.")]
    [JsonPropertyName("userNamespaces"), Field(2)]
    public bool? UserNamespaces { get; init; }
}
