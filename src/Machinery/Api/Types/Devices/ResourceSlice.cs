using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Devices;

[Doc("Devices of one pool, as their driver publishes them.")]
[ApiType("io.k8s.api.resource.v1.ResourceSlice")]
[ApiKind("resource.k8s.io", "v1", "ResourceSlice")]
public sealed partial record ResourceSlice : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The devices, and the nodes that have access to them.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public ResourceSliceSpec? Spec { get; init; }
}

[Doc("A part of a driver's pool of devices, and the nodes from which they can be used.")]
[ApiType("io.k8s.api.resource.v1.ResourceSliceSpec")]
public sealed partial record ResourceSliceSpec : ApiRecord
{
    [Doc("The driver that provides the devices.")]
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [Doc("The pool that the slice is a part of.")]
    [JsonPropertyName("pool"), Field(2, Required = true, Zero = Zero.Implied)]
    public ResourcePool? Pool { get; init; }

    [Doc("The only node that has access.")]
    [JsonPropertyName("nodeName"), Field(3, Zero = Zero.Kept)]
    public string? NodeName { get; init; }

    [Doc("The nodes that have access.")]
    [JsonPropertyName("nodeSelector"), Field(4)]
    public NodeSelector? NodeSelector { get; init; }

    [Doc("All nodes have access.")]
    [JsonPropertyName("allNodes"), Field(5)]
    public bool? AllNodes { get; init; }

    [Doc("The devices that this slice offers: at most 128, or 64 if any has taints or consumes counters.")]
    [JsonPropertyName("devices"), Field(6, List = "atomic")]
    public IReadOnlyList<Device>? Devices { get; init; }

    [Doc("Each device names the nodes that have access to it.")]
    [JsonPropertyName("perDeviceNodeSelection"), Field(7)]
    public bool? PerDeviceNodeSelection { get; init; }

    [Doc("Amounts that several devices draw from.")]
    [JsonPropertyName("sharedCounters"), Field(8, List = "atomic")]
    public IReadOnlyList<CounterSet>? SharedCounters { get; init; }

    [Doc("Belongs to the feature gate DRAPartitionableDevicesType, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("partitionTypeAttribute"), Field(9, Zero = Zero.Kept)]
    public string? PartitionTypeAttribute { get; init; }

    [Doc("Belongs to the feature gate DRAOptionalNodeOperations, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("skipNodeOperations"), Field(10, List = "set")]
    public IReadOnlyList<string>? SkipNodeOperations { get; init; }
}

[Doc("The pool that a slice belongs to, and what the scheduler needs to tell whether it has seen all of the pool.")]
[ApiType("io.k8s.api.resource.v1.ResourcePool")]
public sealed partial record ResourcePool : ApiRecord
{
    [Doc("Identifies the pool among those of its driver; often the name of the node. It cannot change.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Increases with each change of the pool. Only slices of the highest generation count.")]
    [JsonPropertyName("generation"), Field(2, Required = true, Zero = Zero.Implied)]
    public long Generation { get; init; }

    [Doc("The number of slices of this generation.")]
    [JsonPropertyName("resourceSliceCount"), Field(3, Required = true)]
    public long ResourceSliceCount { get; init; }
}

[Doc("Amounts that several devices share, such as the memory of a GPU that can be partitioned in different ways.")]
[ApiType("io.k8s.api.resource.v1.CounterSet")]
public sealed partial record CounterSet : ApiRecord
{
    [Doc("What devices refer to the set by in consumesCounters; unique in the pool.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The available amounts, by name. A device can be allocated only while enough of each is left.")]
    [JsonPropertyName("counters"), Field(2, Required = true)]
    public IReadOnlyDictionary<string, Counter>? Counters { get; init; }
}

[Doc("An amount that a counter set has, or that a device takes from it.")]
[ApiType("io.k8s.api.resource.v1.Counter")]
public sealed partial record Counter : ApiRecord
{
    [Doc("How much there is or is taken, such as 40Gi.")]
    [JsonPropertyName("value"), Field(1, Required = true)]
    public Quantity? Value { get; init; }
}

[ApiType("io.k8s.api.resource.v1.ResourceSliceList")]
[ApiKind("resource.k8s.io", "v1", "ResourceSliceList")]
public sealed partial record ResourceSliceList : ApiRecord, IKubeList<ResourceSlice>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ResourceSlice> Items { get => field ?? []; init; }
}
