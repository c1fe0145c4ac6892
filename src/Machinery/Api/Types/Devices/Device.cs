using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Devices;

[ApiType("io.k8s.api.resource.v1.Device")]
public sealed partial record Device : ApiRecord
{
    [Doc("Unique within the pool.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [Doc("Properties that selectors can test.")]
    [JsonPropertyName("attributes"), Field(2)]
    public IReadOnlyDictionary<string, DeviceAttribute>? Attributes { get; init; }

    [Doc("Amounts that the device provides.")]
    [JsonPropertyName("capacity"), Field(3)]
    public IReadOnlyDictionary<string, DeviceCapacity>? Capacity { get; init; }

    [Doc("What an allocation of the device takes from shared counters.")]
    [JsonPropertyName("consumesCounters"), Field(4, List = "atomic")]
    public IReadOnlyList<DeviceCounterConsumption>? ConsumesCounters { get; init; }

    [Doc("The only node that has access.")]
    [JsonPropertyName("nodeName"), Field(5, Zero = Zero.Kept)]
    public string? NodeName { get; init; }

    [Doc("The nodes that have access.")]
    [JsonPropertyName("nodeSelector"), Field(6)]
    public NodeSelector? NodeSelector { get; init; }

    [Doc("All nodes have access.")]
    [JsonPropertyName("allNodes"), Field(7)]
    public bool? AllNodes { get; init; }

    [Doc("Keep away claims that do not tolerate them.")]
    [JsonPropertyName("taints"), Field(8, List = "atomic")]
    public IReadOnlyList<DeviceTaint>? Taints { get; init; }

    [Doc("An allocation is valid only on the node for which it was made.")]
    [JsonPropertyName("bindsToNode"), Field(9)]
    public bool? BindsToNode { get; init; }

    [Doc("Conditions of the device that must be true before a pod is bound.")]
    [JsonPropertyName("bindingConditions"), Field(10, List = "atomic")]
    public IReadOnlyList<string>? BindingConditions { get; init; }

    [Doc("Conditions of the device that end the attempt to bind a pod.")]
    [JsonPropertyName("bindingFailureConditions"), Field(11, List = "atomic")]
    public IReadOnlyList<string>? BindingFailureConditions { get; init; }

    [Doc("Several requests can share the device.")]
    [JsonPropertyName("allowMultipleAllocations"), Field(12)]
    public bool? AllowMultipleAllocations { get; init; }

    [Doc("What an allocation of the device takes from the resources of its node.")]
    [JsonPropertyName("nodeAllocatableResourceMappings"), Field(13)]
    public IReadOnlyDictionary<string, NodeAllocatableResourceMapping>? NodeAllocatableResourceMappings { get; init; }
}

[ApiType("io.k8s.api.resource.v1.DeviceAttribute")]
public sealed partial record DeviceAttribute : ApiRecord
{
    [JsonPropertyName("int"), Field(2)]
    public long? IntValue { get; init; }

    [JsonPropertyName("bool"), Field(3)]
    public bool? BoolValue { get; init; }

    [JsonPropertyName("string"), Field(4, Zero = Zero.Kept)]
    public string? StringValue { get; init; }

    [Doc("A semantic version.")]
    [JsonPropertyName("version"), Field(5, Zero = Zero.Kept)]
    public string? VersionValue { get; init; }

    [JsonPropertyName("ints"), Field(6, List = "atomic")]
    public IReadOnlyList<long>? IntValues { get; init; }

    [JsonPropertyName("bools"), Field(7, List = "atomic")]
    public IReadOnlyList<bool>? BoolValues { get; init; }

    [JsonPropertyName("strings"), Field(8, List = "atomic")]
    public IReadOnlyList<string>? StringValues { get; init; }

    [JsonPropertyName("versions"), Field(9, List = "atomic")]
    public IReadOnlyList<string>? VersionValues { get; init; }
}

[ApiType("io.k8s.api.resource.v1.DeviceCapacity")]
public sealed partial record DeviceCapacity : ApiRecord
{
    [JsonPropertyName("value"), Field(1, Required = true, Zero = Zero.Implied)]
    public Quantity? Value { get; init; }

    [Doc("The amounts that a request may take from a shared device.")]
    [JsonPropertyName("requestPolicy"), Field(2)]
    public CapacityRequestPolicy? RequestPolicy { get; init; }
}

[ApiType("io.k8s.api.resource.v1.CapacityRequestPolicy")]
public sealed partial record CapacityRequestPolicy : ApiRecord
{
    [JsonPropertyName("default"), Field(1)]
    public Quantity? Default { get; init; }

    [JsonPropertyName("validValues"), Field(3, List = "atomic")]
    public IReadOnlyList<Quantity>? ValidValues { get; init; }

    [JsonPropertyName("validRange"), Field(4)]
    public CapacityRequestPolicyRange? ValidRange { get; init; }
}

[ApiType("io.k8s.api.resource.v1.CapacityRequestPolicyRange")]
public sealed partial record CapacityRequestPolicyRange : ApiRecord
{
    [JsonPropertyName("min"), Field(1, Required = true)]
    public Quantity? Min { get; init; }

    [JsonPropertyName("max"), Field(2)]
    public Quantity? Max { get; init; }

    [JsonPropertyName("step"), Field(3)]
    public Quantity? Step { get; init; }
}

[ApiType("io.k8s.api.resource.v1.DeviceCounterConsumption")]
public sealed partial record DeviceCounterConsumption : ApiRecord
{
    [JsonPropertyName("counterSet"), Field(1, Required = true)]
    public string CounterSet { get => field ?? ""; init; }

    [JsonPropertyName("counters"), Field(2, Required = true)]
    public IReadOnlyDictionary<string, Counter>? Counters { get; init; }
}

[ApiType("io.k8s.api.resource.v1.DeviceTaint")]
public sealed partial record DeviceTaint : ApiRecord
{
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [JsonPropertyName("value"), Field(2)]
    public string? Value { get; init; }

    [JsonPropertyName("effect"), Field(3, Required = true), Enum("NoExecute", "NoSchedule", "None")]
    public string Effect { get => field ?? ""; init; }

    [Doc("When the taint was added.")]
    [JsonPropertyName("timeAdded"), Field(4)]
    public Time? TimeAdded { get; init; }
}

[ApiType("io.k8s.api.resource.v1.NodeAllocatableResourceMapping")]
public sealed partial record NodeAllocatableResourceMapping : ApiRecord
{
    [JsonPropertyName("capacityKey"), Field(1)]
    public string? CapacityKey { get; init; }

    [JsonPropertyName("allocationMultiplier"), Field(2)]
    public Quantity? AllocationMultiplier { get; init; }
}
