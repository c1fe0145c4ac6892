using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Devices;

[Doc("One device that claims can be given, such as a GPU, with the attributes by which they select it.")]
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

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("nodeAllocatableResources"), Field(14)]
    public IReadOnlyDictionary<string, NodeAllocatableResource>? NodeAllocatableResources { get; init; }
}

[Doc("The value of one property of a device. Set exactly one of the members.")]
[ApiType("io.k8s.api.resource.v1.DeviceAttribute")]
public sealed partial record DeviceAttribute : ApiRecord
{
    [Doc("The value, if it is a whole number.")]
    [JsonPropertyName("int"), Field(2)]
    public long? IntValue { get; init; }

    [Doc("The value, if it is true or false.")]
    [JsonPropertyName("bool"), Field(3)]
    public bool? BoolValue { get; init; }

    [Doc("The value, if it is a text of at most 64 bytes.")]
    [JsonPropertyName("string"), Field(4, Zero = Zero.Kept)]
    public string? StringValue { get; init; }

    [Doc("A semantic version.")]
    [JsonPropertyName("version"), Field(5, Zero = Zero.Kept)]
    public string? VersionValue { get; init; }

    [Doc("The values, if the attribute is a list of whole numbers. Alpha.")]
    [JsonPropertyName("ints"), Field(6, List = "atomic")]
    public IReadOnlyList<long>? IntValues { get; init; }

    [Doc("The values, if the attribute is a list of booleans. Alpha.")]
    [JsonPropertyName("bools"), Field(7, List = "atomic")]
    public IReadOnlyList<bool>? BoolValues { get; init; }

    [Doc("The values, if the attribute is a list of texts. Alpha.")]
    [JsonPropertyName("strings"), Field(8, List = "atomic")]
    public IReadOnlyList<string>? StringValues { get; init; }

    [Doc("The values, if the attribute is a list of semantic versions. Alpha.")]
    [JsonPropertyName("versions"), Field(9, List = "atomic")]
    public IReadOnlyList<string>? VersionValues { get; init; }
}

[Doc("An amount that a device provides, such as its memory.")]
[ApiType("io.k8s.api.resource.v1.DeviceCapacity")]
public sealed partial record DeviceCapacity : ApiRecord
{
    [Doc("The whole amount, such as 80Gi. It does not go down when the device is allocated.")]
    [JsonPropertyName("value"), Field(1, Required = true, Zero = Zero.Implied)]
    public Quantity? Value { get; init; }

    [Doc("The amounts that a request may take from a shared device.")]
    [JsonPropertyName("requestPolicy"), Field(2)]
    public CapacityRequestPolicy? RequestPolicy { get; init; }
}

[Doc("The portions in which the capacity of a shared device is given out.")]
[ApiType("io.k8s.api.resource.v1.CapacityRequestPolicy")]
public sealed partial record CapacityRequestPolicy : ApiRecord
{
    [Doc("What a request takes if it names no amount.")]
    [JsonPropertyName("default"), Field(1)]
    public Quantity? Default { get; init; }

    [Doc("The only amounts that are given out, in ascending order; a request is rounded up to the next one.")]
    [JsonPropertyName("validValues"), Field(3, List = "atomic")]
    public IReadOnlyList<Quantity>? ValidValues { get; init; }

    [Doc("The bounds and step of the amounts that are given out. Set either this or validValues.")]
    [JsonPropertyName("validRange"), Field(4)]
    public CapacityRequestPolicyRange? ValidRange { get; init; }
}

[Doc("The smallest and largest portion of a shared device's capacity, and the steps between them.")]
[ApiType("io.k8s.api.resource.v1.CapacityRequestPolicyRange")]
public sealed partial record CapacityRequestPolicyRange : ApiRecord
{
    [Doc("The smallest portion; a request for less is rounded up to it.")]
    [JsonPropertyName("min"), Field(1, Required = true)]
    public Quantity? Min { get; init; }

    [Doc("The largest portion; a request for more cannot use the device.")]
    [JsonPropertyName("max"), Field(2)]
    public Quantity? Max { get; init; }

    [Doc("Requests are rounded up to min plus a multiple of this amount.")]
    [JsonPropertyName("step"), Field(3)]
    public Quantity? Step { get; init; }
}

[Doc("What a device takes from a set of shared counters while it is allocated.")]
[ApiType("io.k8s.api.resource.v1.DeviceCounterConsumption")]
public sealed partial record DeviceCounterConsumption : ApiRecord
{
    [Doc("The entry of the pool's sharedCounters that the device draws from.")]
    [JsonPropertyName("counterSet"), Field(1, Required = true)]
    public string CounterSet { get => field ?? ""; init; }

    [Doc("How much the device takes from each counter, by the counter's name.")]
    [JsonPropertyName("counters"), Field(2, Required = true)]
    public IReadOnlyDictionary<string, Counter>? Counters { get; init; }

    [Doc("Belongs to the feature gate DRADeviceCompatibilityGroups, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("compatibilityGroups"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? CompatibilityGroups { get; init; }
}

[Doc("A mark on a device that keeps away the claims without a matching toleration.")]
[ApiType("io.k8s.api.resource.v1.DeviceTaint")]
public sealed partial record DeviceTaint : ApiRecord
{
    [Doc("What tolerations refer to the taint by, such as example.com/overheated.")]
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("An optional text that a toleration with the operator Equal must match.")]
    [JsonPropertyName("value"), Field(2)]
    public string? Value { get; init; }

    [Doc("Without a toleration, NoSchedule prevents new use and NoExecute also evicts the pods that use the device. None only informs.")]
    [JsonPropertyName("effect"), Field(3, Required = true), Enum("NoExecute", "NoSchedule", "None")]
    public string Effect { get => field ?? ""; init; }

    [Doc("When the taint was added.")]
    [JsonPropertyName("timeAdded"), Field(4)]
    public Time? TimeAdded { get; init; }
}

[Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks.")]
[ApiType("io.k8s.api.resource.v1.NodeAllocatableResource")]
public sealed partial record NodeAllocatableResource : ApiRecord
{
    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("mapping"), Field(3)]
    public NodeAllocatableMapping? Mapping { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("overhead"), Field(4)]
    public NodeAllocatableOverhead? Overhead { get; init; }
}

[Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks.")]
[ApiType("io.k8s.api.resource.v1.NodeAllocatableMapping")]
public sealed partial record NodeAllocatableMapping : ApiRecord
{
    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("capacityKey"), Field(1, Zero = Zero.Kept)]
    public string? CapacityKey { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("capacityMultiplier"), Field(2)]
    public Quantity? CapacityMultiplier { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("deviceMultiplier"), Field(3)]
    public Quantity? DeviceMultiplier { get; init; }
}

[Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks.")]
[ApiType("io.k8s.api.resource.v1.NodeAllocatableOverhead")]
public sealed partial record NodeAllocatableOverhead : ApiRecord
{
    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("perPod"), Field(1)]
    public Quantity? PerPod { get; init; }

    [Doc("Belongs to the feature gate DRANodeAllocatableResources, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("perContainer"), Field(2)]
    public Quantity? PerContainer { get; init; }
}
