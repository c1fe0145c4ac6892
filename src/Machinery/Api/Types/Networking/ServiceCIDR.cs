using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Networking;

[Doc("A range from which Services get their addresses.")]
[ApiType("io.k8s.api.networking.v1.ServiceCIDR")]
[ApiKind("networking.k8s.io", "v1", "ServiceCIDR")]
public sealed partial record ServiceCIDR : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The ranges that cluster IPs are taken from.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ServiceCIDRSpec? Spec { get; init; }

    [Doc("Whether addresses can be allocated from the ranges.")]
    [JsonPropertyName("status"), Field(3)]
    public ServiceCIDRStatus? Status { get; init; }
}

[Doc("The address ranges that a ServiceCIDR adds to the cluster.")]
[ApiType("io.k8s.api.networking.v1.ServiceCIDRSpec")]
public sealed partial record ServiceCIDRSpec : ApiRecord
{
    [Doc("At most one IPv4 and one IPv6 range, such as 10.96.0.0/12. A range cannot be changed later.")]
    [JsonPropertyName("cidrs"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Cidrs { get; init; }
}

[Doc("What the controller reports about a ServiceCIDR.")]
[ApiType("io.k8s.api.networking.v1.ServiceCIDRStatus")]
public sealed partial record ServiceCIDRStatus : ApiRecord
{
    [Doc("Contains Ready, which is False while a deleted range waits for its addresses to be released.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}

[ApiType("io.k8s.api.networking.v1.ServiceCIDRList")]
[ApiKind("networking.k8s.io", "v1", "ServiceCIDRList")]
public sealed partial record ServiceCIDRList : ApiRecord, IKubeList<ServiceCIDR>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ServiceCIDR> Items { get => field ?? []; init; }
}
