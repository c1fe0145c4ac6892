using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Discovery;

[Doc("Some of the addresses behind a Service.")]
[ApiType("io.k8s.api.discovery.v1.EndpointSlice")]
[ApiKind("discovery.k8s.io", "v1", "EndpointSlice")]
public sealed partial record EndpointSlice : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The backends in this slice, each with its address and readiness; at most 1000.")]
    [JsonPropertyName("endpoints"), Field(2, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<Endpoint>? Endpoints { get; init; }

    [Doc("The ports of every address.")]
    [JsonPropertyName("ports"), Field(3, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<EndpointPort>? Ports { get; init; }

    [Doc("What sort of addresses the slice has: IPv4, IPv6 or FQDN; cannot change.")]
    [Enum("FQDN", "IPv4", "IPv6")]
    [JsonPropertyName("addressType"), Field(4, Required = true)]
    public string AddressType { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.discovery.v1.EndpointSliceList")]
[ApiKind("discovery.k8s.io", "v1", "EndpointSliceList")]
public sealed partial record EndpointSliceList : ApiRecord, IKubeList<EndpointSlice>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<EndpointSlice> Items { get => field ?? []; init; }
}

[Doc("One backend of a Service, usually a pod.")]
[ApiType("io.k8s.api.discovery.v1.Endpoint")]
public sealed partial record Endpoint : ApiRecord
{
    [Doc("Where the backend is reached, in the slice's addressType. Only the first entry is used.")]
    [JsonPropertyName("addresses"), Field(1, Required = true, List = "set")]
    public IReadOnlyList<string> Addresses { get => field ?? []; init; }

    [Doc("Whether it is ready, serving or terminating.")]
    [JsonPropertyName("conditions"), Field(2, Zero = Zero.Implied)]
    public EndpointConditions? Conditions { get; init; }

    [Doc("Gives the backend its own DNS name below a headless Service: HOSTNAME.SERVICE.NAMESPACE.svc.")]
    [JsonPropertyName("hostname"), Field(3, Zero = Zero.Kept)]
    public string? Hostname { get; init; }

    [Doc("The object that has this address, usually a pod.")]
    [JsonPropertyName("targetRef"), Field(4)]
    public ObjectReference? TargetRef { get; init; }

    [Doc("Topology labels from the API's v1beta1; writes are ignored. Use zone and nodeName instead.")]
    [JsonPropertyName("deprecatedTopology"), Field(5)]
    public IReadOnlyDictionary<string, string>? DeprecatedTopology { get; init; }

    [Doc("The node that the backend runs on, so that traffic can be kept on a node.")]
    [JsonPropertyName("nodeName"), Field(6, Zero = Zero.Kept)]
    public string? NodeName { get; init; }

    [Doc("The zone that the backend runs in, from its node's label topology.kubernetes.io/zone.")]
    [JsonPropertyName("zone"), Field(7, Zero = Zero.Kept)]
    public string? Zone { get; init; }

    [Doc("The zones or nodes whose clients should prefer this backend.")]
    [JsonPropertyName("hints"), Field(8)]
    public EndpointHints? Hints { get; init; }
}

[Doc("Whether a backend can take traffic, and whether it is shutting down.")]
[ApiType("io.k8s.api.discovery.v1.EndpointConditions")]
public sealed partial record EndpointConditions : ApiRecord
{
    [Doc("True if the backend should get new traffic, which normally means serving and not terminating. Unset counts as true.")]
    [JsonPropertyName("ready"), Field(1)]
    public bool? Ready { get; init; }

    [Doc("True if the backend's pod is ready, even while it shuts down. Unset counts as true.")]
    [JsonPropertyName("serving"), Field(2)]
    public bool? Serving { get; init; }

    [Doc("True if the backend's pod is being deleted. Unset counts as false.")]
    [JsonPropertyName("terminating"), Field(3)]
    public bool? Terminating { get; init; }
}

[Doc("Tells proxies which clients should use a backend, so that traffic stays close to its source.")]
[ApiType("io.k8s.api.discovery.v1.EndpointHints")]
public sealed partial record EndpointHints : ApiRecord
{
    [Doc("The zones whose clients should use this backend; at most 8.")]
    [JsonPropertyName("forZones"), Field(1, List = "atomic")]
    public IReadOnlyList<ForZone>? ForZones { get; init; }

    [Doc("The nodes whose clients should use this backend; at most 8.")]
    [JsonPropertyName("forNodes"), Field(2, List = "atomic")]
    public IReadOnlyList<ForNode>? ForNodes { get; init; }
}

[Doc("A node whose clients should use a backend.")]
[ApiType("io.k8s.api.discovery.v1.ForNode")]
public sealed partial record ForNode : ApiRecord
{
    [Doc("The node's metadata.name.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("A zone whose clients should use a backend.")]
[ApiType("io.k8s.api.discovery.v1.ForZone")]
public sealed partial record ForZone : ApiRecord
{
    [Doc("The zone, as in the node label topology.kubernetes.io/zone.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("A port on which the backends of a Service listen.")]
[ApiType("io.k8s.api.discovery.v1.EndpointPort", MapType = "atomic")]
public sealed partial record EndpointPort : ApiRecord
{
    [Doc("The name of the Service's port that leads here; empty if that port has no name.")]
    [Default("\"\"")]
    [JsonPropertyName("name"), Field(1, Zero = Zero.Kept)]
    public string? Name { get; init; }

    [Doc("The transport protocol: TCP (the default), UDP or SCTP.")]
    [Default("\"TCP\""), Enum("SCTP", "TCP", "UDP")]
    [JsonPropertyName("protocol"), Field(2, Zero = Zero.Kept)]
    public string? Protocol { get; init; }

    [Doc("The number on the backends, which is the Service's targetPort.")]
    [JsonPropertyName("port"), Field(3)]
    public int? Port { get; init; }

    [Doc("A hint for proxies about the application protocol, such as http or kubernetes.io/h2c.")]
    [JsonPropertyName("appProtocol"), Field(4, Zero = Zero.Kept)]
    public string? AppProtocol { get; init; }
}
