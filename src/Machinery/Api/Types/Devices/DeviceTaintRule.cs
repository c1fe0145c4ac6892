using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Devices;

[Doc("Taints the devices that it selects, as if their driver had published the taint.")]
[ApiType("io.k8s.api.resource.v1.DeviceTaintRule")]
[ApiKind("resource.k8s.io", "v1", "DeviceTaintRule")]
public sealed partial record DeviceTaintRule : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The taint, and the devices that get it.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public DeviceTaintRuleSpec? Spec { get; init; }

    [Doc("How many pods the taint evicts.")]
    [JsonPropertyName("status"), Field(3)]
    public DeviceTaintRuleStatus? Status { get; init; }
}

[Doc("A taint, and the devices that get it.")]
[ApiType("io.k8s.api.resource.v1.DeviceTaintRuleSpec")]
public sealed partial record DeviceTaintRuleSpec : ApiRecord
{
    [Doc("The devices. An empty selector matches all devices, and a rule without a selector matches none.")]
    [JsonPropertyName("deviceSelector"), Field(1)]
    public DeviceTaintSelector? DeviceSelector { get; init; }

    [Doc("The taint that the devices get.")]
    [JsonPropertyName("taint"), Field(2, Required = true, Zero = Zero.Implied)]
    public DeviceTaint? Taint { get; init; }
}

[Doc("Selects devices. All members that are set must match.")]
[ApiType("io.k8s.api.resource.v1.DeviceTaintSelector")]
public sealed partial record DeviceTaintSelector : ApiRecord
{
    [Doc("The driver of the device.")]
    [JsonPropertyName("driver"), Field(2, Zero = Zero.Kept)]
    public string? Driver { get; init; }

    [Doc("The pool of the device, which is usually the name of its node.")]
    [JsonPropertyName("pool"), Field(3, Zero = Zero.Kept)]
    public string? Pool { get; init; }

    [Doc("The name of the device.")]
    [JsonPropertyName("device"), Field(4, Zero = Zero.Kept)]
    public string? Device { get; init; }
}

[Doc("The progress of the evictions that a rule causes.")]
[ApiType("io.k8s.api.resource.v1.DeviceTaintRuleStatus")]
public sealed partial record DeviceTaintRuleStatus : ApiRecord
{
    [Doc("The condition EvictionInProgress counts the pods that are evicted.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}

[ApiType("io.k8s.api.resource.v1.DeviceTaintRuleList")]
[ApiKind("resource.k8s.io", "v1", "DeviceTaintRuleList")]
public sealed partial record DeviceTaintRuleList : ApiRecord, IKubeList<DeviceTaintRule>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<DeviceTaintRule> Items { get => field ?? []; init; }
}
