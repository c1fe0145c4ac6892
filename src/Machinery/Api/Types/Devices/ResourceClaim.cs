using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Devices;

[Doc("A request for devices, such as accelerators, that pods use.")]
[ApiType("io.k8s.api.resource.v1.ResourceClaim")]
[ApiKind("resource.k8s.io", "v1", "ResourceClaim")]
public sealed partial record ResourceClaim : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What is requested. It cannot be changed.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ResourceClaimSpec? Spec { get; init; }

    [Doc("What has been allocated, and who uses it.")]
    [JsonPropertyName("status"), Field(3)]
    public ResourceClaimStatus? Status { get; init; }
}

[Doc("The devices that a ResourceClaim asks for, and how they are to be set up.")]
[ApiType("io.k8s.api.resource.v1.ResourceClaimSpec")]
public sealed partial record ResourceClaimSpec : ApiRecord
{
    [Doc("The devices that are requested.")]
    [JsonPropertyName("devices"), Field(1, Zero = Zero.Implied)]
    public DeviceClaim? Devices { get; init; }
}

[Doc("The requests of a claim, with the constraints between them and the settings for their drivers.")]
[ApiType("io.k8s.api.resource.v1.DeviceClaim")]
public sealed partial record DeviceClaim : ApiRecord
{
    [Doc("Requests for devices. All of them must be satisfied.")]
    [JsonPropertyName("requests"), Field(1, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<DeviceRequest>? Requests { get; init; }

    [Doc("Conditions that the allocated devices must meet together.")]
    [JsonPropertyName("constraints"), Field(2, List = "atomic")]
    public IReadOnlyList<DeviceConstraint>? Constraints { get; init; }

    [Doc("Settings for the drivers of the devices.")]
    [JsonPropertyName("config"), Field(3, List = "atomic")]
    public IReadOnlyList<DeviceClaimConfiguration>? Config { get; init; }
}

[Doc("One named need of a claim. Set either exactly or firstAvailable.")]
[ApiType("io.k8s.api.resource.v1.DeviceRequest")]
public sealed partial record DeviceRequest : ApiRecord
{
    [Doc("The name by which containers, constraints and settings refer to the request.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [Doc("A request without alternatives.")]
    [JsonPropertyName("exactly"), Field(2)]
    public ExactDeviceRequest? Exactly { get; init; }

    [Doc("Alternatives, in order of preference.")]
    [JsonPropertyName("firstAvailable"), Field(3, List = "atomic")]
    public IReadOnlyList<DeviceSubRequest>? FirstAvailable { get; init; }
}

/// <summary>What a request and each of its alternatives have in common.</summary>
public interface IDeviceDemand
{
    string DeviceClassName { get; }

    IReadOnlyList<DeviceSelector>? Selectors { get; }

    string? AllocationMode { get; }

    long? Count { get; }

    IReadOnlyList<DeviceToleration>? Tolerations { get; }
}

[Doc("Asks for one or more devices of a class.")]
[ApiType("io.k8s.api.resource.v1.ExactDeviceRequest")]
public sealed partial record ExactDeviceRequest : ApiRecord, IDeviceDemand
{
    [Doc("The class that the devices belong to.")]
    [JsonPropertyName("deviceClassName"), Field(1, Required = true)]
    public string DeviceClassName { get => field ?? ""; init; }

    [Doc("Criteria that a device must meet, in addition to those of its class.")]
    [JsonPropertyName("selectors"), Field(2, List = "atomic")]
    public IReadOnlyList<DeviceSelector>? Selectors { get; init; }

    [Doc("ExactCount for a number of devices, All for every matching device of a pool.")]
    [JsonPropertyName("allocationMode"), Field(3), Default("\"ExactCount\""), Enum("All", "ExactCount")]
    public string? AllocationMode { get; init; }

    [Doc("The number of devices, if the mode is ExactCount.")]
    [JsonPropertyName("count"), Field(4, Zero = Zero.Omitted)]
    public long? Count { get; init; }

    [Doc("Access for monitoring and management, regardless of other claims.")]
    [JsonPropertyName("adminAccess"), Field(5)]
    public bool? AdminAccess { get; init; }

    [Doc("The taints that a device may have.")]
    [JsonPropertyName("tolerations"), Field(6, List = "atomic")]
    public IReadOnlyList<DeviceToleration>? Tolerations { get; init; }

    [Doc("What is needed of each device.")]
    [JsonPropertyName("capacity"), Field(7)]
    public CapacityRequirements? Capacity { get; init; }

    [Doc("Belongs to the feature gate DRADerivedAttributes, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("derivedAttributes"), Field(8, List = "atomic")]
    public IReadOnlyList<DeviceDerivedAttribute>? DerivedAttributes { get; init; }
}

[Doc("One alternative of a request. The scheduler uses the first alternative that it can satisfy.")]
[ApiType("io.k8s.api.resource.v1.DeviceSubRequest")]
public sealed partial record DeviceSubRequest : ApiRecord, IDeviceDemand
{
    [Doc("The name of the alternative within its request.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [Doc("The class that the devices belong to.")]
    [JsonPropertyName("deviceClassName"), Field(2, Required = true)]
    public string DeviceClassName { get => field ?? ""; init; }

    [Doc("Criteria that a device must meet, in addition to those of its class.")]
    [JsonPropertyName("selectors"), Field(3, List = "atomic")]
    public IReadOnlyList<DeviceSelector>? Selectors { get; init; }

    [Doc("ExactCount for a number of devices, All for every matching device of a pool.")]
    [JsonPropertyName("allocationMode"), Field(4), Default("\"ExactCount\""), Enum("All", "ExactCount")]
    public string? AllocationMode { get; init; }

    [Doc("The number of devices, if the mode is ExactCount.")]
    [JsonPropertyName("count"), Field(5, Zero = Zero.Omitted)]
    public long? Count { get; init; }

    [Doc("The taints that a device may have.")]
    [JsonPropertyName("tolerations"), Field(6, List = "atomic")]
    public IReadOnlyList<DeviceToleration>? Tolerations { get; init; }

    [Doc("What is needed of each device.")]
    [JsonPropertyName("capacity"), Field(7)]
    public CapacityRequirements? Capacity { get; init; }

    [Doc("Belongs to the feature gate DRADerivedAttributes, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("derivedAttributes"), Field(8, List = "atomic")]
    public IReadOnlyList<DeviceDerivedAttribute>? DerivedAttributes { get; init; }
}

[Doc("How much of a device's capacities a request needs, such as its memory.")]
[ApiType("io.k8s.api.resource.v1.CapacityRequirements")]
public sealed partial record CapacityRequirements : ApiRecord
{
    [Doc("The least amount of each capacity.")]
    [JsonPropertyName("requests"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Requests { get; init; }
}

[Doc("Lets a request use devices with a matching taint.")]
[ApiType("io.k8s.api.resource.v1.DeviceToleration")]
public sealed partial record DeviceToleration : ApiRecord
{
    [Doc("The key of the taint; empty for all.")]
    [JsonPropertyName("key"), Field(1)]
    public string? Key { get; init; }

    [Doc("Equal compares the value, Exists does not.")]
    [JsonPropertyName("operator"), Field(2), Default("\"Equal\""), Enum("Equal", "Exists")]
    public string? Operator { get; init; }

    [Doc("The value that the taint must have, if operator is Equal; empty for Exists.")]
    [JsonPropertyName("value"), Field(3)]
    public string? Value { get; init; }

    [Doc("The effect of the taint; empty for all.")]
    [JsonPropertyName("effect"), Field(4), Enum("NoExecute", "NoSchedule", "None")]
    public string? Effect { get; init; }

    [Doc("How long a NoExecute taint is tolerated.")]
    [JsonPropertyName("tolerationSeconds"), Field(5)]
    public long? TolerationSeconds { get; init; }
}

[Doc("Requires that the devices of a claim agree, or differ, in an attribute.")]
[ApiType("io.k8s.api.resource.v1.DeviceConstraint")]
public sealed partial record DeviceConstraint : ApiRecord
{
    [Doc("The requests that this applies to; all if the list is empty.")]
    [JsonPropertyName("requests"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Requests { get; init; }

    [Doc("An attribute that has the same value in all devices.")]
    [JsonPropertyName("matchAttribute"), Field(2, Zero = Zero.Kept)]
    public string? MatchAttribute { get; init; }

    [Doc("An attribute that has a different value in each device.")]
    [JsonPropertyName("distinctAttribute"), Field(3, Zero = Zero.Kept)]
    public string? DistinctAttribute { get; init; }
}

[Doc("Settings that a driver gets for the devices of some or all requests of a claim.")]
[ApiType("io.k8s.api.resource.v1.DeviceClaimConfiguration")]
public sealed partial record DeviceClaimConfiguration : ApiRecord
{
    [Doc("The requests that this applies to; all if the list is empty.")]
    [JsonPropertyName("requests"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Requests { get; init; }

    [Doc("Settings that only the driver understands.")]
    [JsonPropertyName("opaque"), Field(1, Inside = 2)]
    public OpaqueDeviceConfiguration? Opaque { get; init; }
}

[ApiType("io.k8s.api.resource.v1.ResourceClaimList")]
[ApiKind("resource.k8s.io", "v1", "ResourceClaimList")]
public sealed partial record ResourceClaimList : ApiRecord, IKubeList<ResourceClaim>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ResourceClaim> Items { get => field ?? []; init; }
}

[Doc("Belongs to the feature gate DRADerivedAttributes, which MiniKube lacks.")]
[ApiType("io.k8s.api.resource.v1.DeviceDerivedAttribute")]
public sealed partial record DeviceDerivedAttribute : ApiRecord
{
    [Doc("Belongs to the feature gate DRADerivedAttributes, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate DRADerivedAttributes, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("expression"), Field(2, Required = true)]
    public string Expression { get => field ?? ""; init; }
}
