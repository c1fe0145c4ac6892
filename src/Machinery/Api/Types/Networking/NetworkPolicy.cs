using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Networking;

[Doc("Which traffic pods may have.")]
[ApiType("io.k8s.api.networking.v1.NetworkPolicy")]
[ApiKind("networking.k8s.io", "v1", "NetworkPolicy")]
public sealed partial record NetworkPolicy : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The rules.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public NetworkPolicySpec? Spec { get; init; }
}

[ApiType("io.k8s.api.networking.v1.NetworkPolicySpec")]
public sealed partial record NetworkPolicySpec : ApiRecord
{
    [Doc("The pods under the policy; empty for all.")]
    [JsonPropertyName("podSelector"), Field(1, Zero = Zero.Implied)]
    public LabelSelector? PodSelector { get; init; }

    [Doc("Traffic let in.")]
    [JsonPropertyName("ingress"), Field(2, List = "atomic")]
    public IReadOnlyList<NetworkPolicyIngressRule>? Ingress { get; init; }

    [Doc("Traffic let out.")]
    [JsonPropertyName("egress"), Field(3, List = "atomic")]
    public IReadOnlyList<NetworkPolicyEgressRule>? Egress { get; init; }

    [Doc("Directions the policy is about.")]
    [JsonPropertyName("policyTypes"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? PolicyTypes { get; init; }
}

[ApiType("io.k8s.api.networking.v1.NetworkPolicyList")]
[ApiKind("networking.k8s.io", "v1", "NetworkPolicyList")]
public sealed partial record NetworkPolicyList : ApiRecord, IKubeList<NetworkPolicy>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<NetworkPolicy> Items { get => field ?? []; init; }
}

[ApiType("io.k8s.api.networking.v1.NetworkPolicyIngressRule")]
public sealed partial record NetworkPolicyIngressRule : ApiRecord
{
    [JsonPropertyName("ports"), Field(1, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPort>? Ports { get; init; }

    [JsonPropertyName("from"), Field(2, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPeer>? From { get; init; }
}

[ApiType("io.k8s.api.networking.v1.NetworkPolicyEgressRule")]
public sealed partial record NetworkPolicyEgressRule : ApiRecord
{
    [JsonPropertyName("ports"), Field(1, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPort>? Ports { get; init; }

    [JsonPropertyName("to"), Field(2, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPeer>? To { get; init; }
}

[ApiType("io.k8s.api.networking.v1.NetworkPolicyPeer")]
public sealed partial record NetworkPolicyPeer : ApiRecord
{
    [JsonPropertyName("podSelector"), Field(1)]
    public LabelSelector? PodSelector { get; init; }

    [JsonPropertyName("namespaceSelector"), Field(2)]
    public LabelSelector? NamespaceSelector { get; init; }

    [JsonPropertyName("ipBlock"), Field(3)]
    public IPBlock? IpBlock { get; init; }
}

[ApiType("io.k8s.api.networking.v1.NetworkPolicyPort")]
public sealed partial record NetworkPolicyPort : ApiRecord
{
    [Doc("Transport protocol.")]
    [Default("\"TCP\""), Enum("TCP", "UDP", "SCTP")]
    [JsonPropertyName("protocol"), Field(1, Zero = Zero.Kept)]
    public string? Protocol { get; init; }

    [JsonPropertyName("port"), Field(2)]
    public IntOrString? Port { get; init; }

    [JsonPropertyName("endPort"), Field(3)]
    public int? EndPort { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IPBlock")]
public sealed partial record IPBlock : ApiRecord
{
    [JsonPropertyName("cidr"), Field(1, Required = true)]
    public string Cidr { get => field ?? ""; init; }

    [JsonPropertyName("except"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Except { get; init; }
}
