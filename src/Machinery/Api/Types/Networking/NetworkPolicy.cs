using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Networking;

[Doc("Restricts the network connections that a group of pods may accept and make.")]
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

    [Doc("The pods that the policy isolates, and the connections that it still allows.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public NetworkPolicySpec? Spec { get; init; }
}

[Doc("Isolates some pods in one or both directions. They then have only the connections that one of their policies allows.")]
[ApiType("io.k8s.api.networking.v1.NetworkPolicySpec")]
public sealed partial record NetworkPolicySpec : ApiRecord
{
    [Doc("The pods under the policy; empty for all.")]
    [JsonPropertyName("podSelector"), Field(1, Zero = Zero.Implied)]
    public LabelSelector? PodSelector { get; init; }

    [Doc("The incoming traffic that is allowed. Without a rule, a policy of the type Ingress allows none.")]
    [JsonPropertyName("ingress"), Field(2, List = "atomic")]
    public IReadOnlyList<NetworkPolicyIngressRule>? Ingress { get; init; }

    [Doc("The outgoing traffic that is allowed. Without a rule, a policy of the type Egress allows none.")]
    [JsonPropertyName("egress"), Field(3, List = "atomic")]
    public IReadOnlyList<NetworkPolicyEgressRule>? Egress { get; init; }

    [Doc("The directions in which the pods are isolated: Ingress, Egress or both. By default Ingress, and also Egress if there are egress rules.")]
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

[Doc("Allows incoming connections that match both from and ports.")]
[ApiType("io.k8s.api.networking.v1.NetworkPolicyIngressRule")]
public sealed partial record NetworkPolicyIngressRule : ApiRecord
{
    [Doc("The ports of the selected pods that may be connected to; all if empty.")]
    [JsonPropertyName("ports"), Field(1, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPort>? Ports { get; init; }

    [Doc("The sources that may connect, of which one must match; all if empty.")]
    [JsonPropertyName("from"), Field(2, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPeer>? From { get; init; }
}

[Doc("Allows outgoing connections that match both to and ports.")]
[ApiType("io.k8s.api.networking.v1.NetworkPolicyEgressRule")]
public sealed partial record NetworkPolicyEgressRule : ApiRecord
{
    [Doc("The ports of the destination that may be connected to; all if empty.")]
    [JsonPropertyName("ports"), Field(1, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPort>? Ports { get; init; }

    [Doc("The destinations that may be connected to, of which one must match; all if empty.")]
    [JsonPropertyName("to"), Field(2, List = "atomic")]
    public IReadOnlyList<NetworkPolicyPeer>? To { get; init; }
}

[Doc("The other end of a connection: some pods, some namespaces, or a range of addresses.")]
[ApiType("io.k8s.api.networking.v1.NetworkPolicyPeer")]
public sealed partial record NetworkPolicyPeer : ApiRecord
{
    [Doc("Pods with these labels, in the policy's namespace or in the namespaces of namespaceSelector; {} for all pods.")]
    [JsonPropertyName("podSelector"), Field(1)]
    public LabelSelector? PodSelector { get; init; }

    [Doc("Namespaces with these labels; {} for all. With podSelector in the same entry, a pod must match both.")]
    [JsonPropertyName("namespaceSelector"), Field(2)]
    public LabelSelector? NamespaceSelector { get; init; }

    [Doc("A range of IP addresses, usually outside the cluster. It cannot be combined with the selectors.")]
    [JsonPropertyName("ipBlock"), Field(3)]
    public IPBlock? IpBlock { get; init; }
}

[Doc("A port, or a range of ports, on which a policy allows connections.")]
[ApiType("io.k8s.api.networking.v1.NetworkPolicyPort")]
public sealed partial record NetworkPolicyPort : ApiRecord
{
    [Doc("The transport protocol: TCP (the default), UDP or SCTP.")]
    [Default("\"TCP\""), Enum("TCP", "UDP", "SCTP")]
    [JsonPropertyName("protocol"), Field(1, Zero = Zero.Kept)]
    public string? Protocol { get; init; }

    [Doc("A port number, or the name of a container's port; all ports of the protocol if unset.")]
    [JsonPropertyName("port"), Field(2)]
    public IntOrString? Port { get; init; }

    [Doc("Makes a range from port up to and including this number. Then port must be a number.")]
    [JsonPropertyName("endPort"), Field(3)]
    public int? EndPort { get; init; }
}

[Doc("A range of IP addresses, with optional gaps.")]
[ApiType("io.k8s.api.networking.v1.IPBlock")]
public sealed partial record IPBlock : ApiRecord
{
    [Doc("The range to allow, such as 192.168.0.0/16 or 2001:db8::/64.")]
    [JsonPropertyName("cidr"), Field(1, Required = true)]
    public string Cidr { get => field ?? ""; init; }

    [Doc("Smaller ranges within cidr that this rule does not allow.")]
    [JsonPropertyName("except"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Except { get; init; }
}
