using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Devices;

[Doc("The devices that a ResourceClaim has been given, and the pods that use them.")]
[ApiType("io.k8s.api.resource.v1.ResourceClaimStatus")]
public sealed partial record ResourceClaimStatus : ApiRecord
{
    [Doc("The allocated devices; absent until they are allocated.")]
    [JsonPropertyName("allocation"), Field(1)]
    public AllocationResult? Allocation { get; init; }

    [Doc("The pods and other objects that may use the claim.")]
    [JsonPropertyName("reservedFor"), Field(2, MergeKey = "uid", Strategy = "merge", List = "map", Keys = ["uid"])]
    public IReadOnlyList<ResourceClaimConsumerReference>? ReservedFor { get; init; }

    [Doc("What the drivers report about the allocated devices.")]
    [JsonPropertyName("devices"), Field(4, List = "map", Keys = ["driver", "device", "pool", "shareID"])]
    public IReadOnlyList<AllocatedDeviceStatus>? Devices { get; init; }
}

[Doc("The devices that were chosen for a claim, and the nodes from which they can be used.")]
[ApiType("io.k8s.api.resource.v1.AllocationResult")]
public sealed partial record AllocationResult : ApiRecord
{
    [Doc("The chosen devices, and the settings for their drivers.")]
    [JsonPropertyName("devices"), Field(1, Zero = Zero.Implied)]
    public DeviceAllocationResult? Devices { get; init; }

    [Doc("The nodes on which the devices are available; absent for all nodes.")]
    [JsonPropertyName("nodeSelector"), Field(3)]
    public NodeSelector? NodeSelector { get; init; }

    [Doc("When the devices were allocated; the wait for their binding conditions is measured from then.")]
    [JsonPropertyName("allocationTimestamp"), Field(5)]
    public Time? AllocationTimestamp { get; init; }
}

[Doc("The devices that were chosen for the requests of a claim.")]
[ApiType("io.k8s.api.resource.v1.DeviceAllocationResult")]
public sealed partial record DeviceAllocationResult : ApiRecord
{
    [Doc("One entry for each allocated device.")]
    [JsonPropertyName("results"), Field(1, List = "atomic")]
    public IReadOnlyList<DeviceRequestAllocationResult>? Results { get; init; }

    [Doc("The settings of the claim and of its classes.")]
    [JsonPropertyName("config"), Field(2, List = "atomic")]
    public IReadOnlyList<DeviceAllocationConfiguration>? Config { get; init; }
}

[Doc("One device that was chosen for a request. Its driver, pool and name identify it.")]
[ApiType("io.k8s.api.resource.v1.DeviceRequestAllocationResult")]
public sealed partial record DeviceRequestAllocationResult : ApiRecord
{
    [Doc("The request that the device satisfies.")]
    [JsonPropertyName("request"), Field(1, Required = true)]
    public string Request { get => field ?? ""; init; }

    [Doc("The driver that publishes the device and prepares it on the node, such as gpu.example.com.")]
    [JsonPropertyName("driver"), Field(2, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [Doc("The pool of that driver which contains the device.")]
    [JsonPropertyName("pool"), Field(3, Required = true)]
    public string Pool { get => field ?? ""; init; }

    [Doc("The name of the device within its pool.")]
    [JsonPropertyName("device"), Field(4, Required = true)]
    public string Device { get => field ?? ""; init; }

    [Doc("Access for monitoring and management, regardless of other claims.")]
    [JsonPropertyName("adminAccess"), Field(5)]
    public bool? AdminAccess { get; init; }

    [Doc("The taints that a device may have.")]
    [JsonPropertyName("tolerations"), Field(6, List = "atomic")]
    public IReadOnlyList<DeviceToleration>? Tolerations { get; init; }

    [Doc("Conditions of the device that must be true before a pod is bound.")]
    [JsonPropertyName("bindingConditions"), Field(7, List = "atomic")]
    public IReadOnlyList<string>? BindingConditions { get; init; }

    [Doc("Conditions of the device that end the attempt to bind a pod.")]
    [JsonPropertyName("bindingFailureConditions"), Field(8, List = "atomic")]
    public IReadOnlyList<string>? BindingFailureConditions { get; init; }

    [Doc("Identifies one of several allocations of the same device.")]
    [JsonPropertyName("shareID"), Field(9, Zero = Zero.Kept)]
    public string? ShareID { get; init; }

    [Doc("What this allocation uses of a shared device.")]
    [JsonPropertyName("consumedCapacity"), Field(10)]
    public IReadOnlyDictionary<string, Quantity>? ConsumedCapacity { get; init; }

    [Doc("Belongs to the feature gate DRAOptionalNodeOperations, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("skipNodeOperations"), Field(11, List = "set")]
    public IReadOnlyList<string>? SkipNodeOperations { get; init; }
}

[Doc("Settings for a driver, copied from the claim or its class when the devices were allocated.")]
[ApiType("io.k8s.api.resource.v1.DeviceAllocationConfiguration")]
public sealed partial record DeviceAllocationConfiguration : ApiRecord
{
    [Doc("Where the settings come from.")]
    [JsonPropertyName("source"), Field(1, Required = true), Enum("FromClaim", "FromClass")]
    public string Source { get => field ?? ""; init; }

    [Doc("The requests that this applies to; all if the list is empty.")]
    [JsonPropertyName("requests"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Requests { get; init; }

    [Doc("Settings that only the driver understands.")]
    [JsonPropertyName("opaque"), Field(1, Inside = 3)]
    public OpaqueDeviceConfiguration? Opaque { get; init; }
}

[Doc("An object that may use a claim, usually a pod, in the claim's namespace.")]
[ApiType("io.k8s.api.resource.v1.ResourceClaimConsumerReference")]
public sealed partial record ResourceClaimConsumerReference : ApiRecord
{
    [Doc("The API group of the consumer; empty for a pod.")]
    [JsonPropertyName("apiGroup"), Field(1)]
    public string? ApiGroup { get; init; }

    [Doc("The plural name of the consumer's resource, such as pods.")]
    [JsonPropertyName("resource"), Field(3, Required = true)]
    public string Resource { get => field ?? ""; init; }

    [Doc("The consumer's metadata.name.")]
    [JsonPropertyName("name"), Field(4, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Tells the consumer apart from an earlier or later one with the same name.")]
    [JsonPropertyName("uid"), Field(5, Required = true)]
    public string Uid { get => field ?? ""; init; }
}

[Doc("What a driver reports about one allocated device.")]
[ApiType("io.k8s.api.resource.v1.AllocatedDeviceStatus")]
public sealed partial record AllocatedDeviceStatus : ApiRecord
{
    [Doc("The driver that publishes the device and prepares it on the node, such as gpu.example.com.")]
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [Doc("The pool of that driver which contains the device.")]
    [JsonPropertyName("pool"), Field(2, Required = true)]
    public string Pool { get => field ?? ""; init; }

    [Doc("The name of the device within its pool.")]
    [JsonPropertyName("device"), Field(3, Required = true)]
    public string Device { get => field ?? ""; init; }

    [Doc("The state of the device, such as Ready once it is set up; at most 8 entries.")]
    [JsonPropertyName("conditions"), Field(4, List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }

    [Doc("An object in a form that the driver defines.")]
    [JsonPropertyName("data"), Field(5)]
    public JsonElement? Data { get; init; }

    [Doc("The interface and addresses of the device, if it is a network device.")]
    [JsonPropertyName("networkData"), Field(6)]
    public NetworkDeviceData? NetworkData { get; init; }

    [Doc("Identifies one of several allocations of the same device.")]
    [JsonPropertyName("shareID"), Field(7, Zero = Zero.Kept)]
    public string? ShareID { get; init; }
}

[Doc("How an allocated network device appears in the pod.")]
[ApiType("io.k8s.api.resource.v1.NetworkDeviceData")]
public sealed partial record NetworkDeviceData : ApiRecord
{
    [Doc("The network interface that the device has become, such as net1.")]
    [JsonPropertyName("interfaceName"), Field(1)]
    public string? InterfaceName { get; init; }

    [Doc("The addresses of the interface with their prefix lengths, such as 10.1.0.5/24.")]
    [JsonPropertyName("ips"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Ips { get; init; }

    [Doc("The link-layer address of the interface, such as its MAC address.")]
    [JsonPropertyName("hardwareAddress"), Field(3)]
    public string? HardwareAddress { get; init; }
}
