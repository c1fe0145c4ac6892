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

    [Doc("The addresses.")]
    [JsonPropertyName("endpoints"), Field(2, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<Endpoint>? Endpoints { get; init; }

    [Doc("The ports of every address.")]
    [JsonPropertyName("ports"), Field(3, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<EndpointPort>? Ports { get; init; }

    [Doc("Kind of the addresses; cannot change.")]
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

[ApiType("io.k8s.api.discovery.v1.Endpoint")]
public sealed partial record Endpoint : ApiRecord
{
    [Doc("Addresses of the endpoint.")]
    [JsonPropertyName("addresses"), Field(1, Required = true, List = "set")]
    public IReadOnlyList<string> Addresses { get => field ?? []; init; }

    [Doc("Whether it is ready, serving or terminating.")]
    [JsonPropertyName("conditions"), Field(2, Zero = Zero.Implied)]
    public EndpointConditions? Conditions { get; init; }

    [JsonPropertyName("hostname"), Field(3, Zero = Zero.Kept)]
    public string? Hostname { get; init; }

    [JsonPropertyName("targetRef"), Field(4)]
    public ObjectReference? TargetRef { get; init; }

    [JsonPropertyName("deprecatedTopology"), Field(5)]
    public IReadOnlyDictionary<string, string>? DeprecatedTopology { get; init; }

    [JsonPropertyName("nodeName"), Field(6, Zero = Zero.Kept)]
    public string? NodeName { get; init; }

    [JsonPropertyName("zone"), Field(7, Zero = Zero.Kept)]
    public string? Zone { get; init; }

    [JsonPropertyName("hints"), Field(8)]
    public EndpointHints? Hints { get; init; }
}

[ApiType("io.k8s.api.discovery.v1.EndpointConditions")]
public sealed partial record EndpointConditions : ApiRecord
{
    [JsonPropertyName("ready"), Field(1)]
    public bool? Ready { get; init; }

    [JsonPropertyName("serving"), Field(2)]
    public bool? Serving { get; init; }

    [JsonPropertyName("terminating"), Field(3)]
    public bool? Terminating { get; init; }
}

[ApiType("io.k8s.api.discovery.v1.EndpointHints")]
public sealed partial record EndpointHints : ApiRecord
{
    [JsonPropertyName("forZones"), Field(1, List = "atomic")]
    public IReadOnlyList<ForZone>? ForZones { get; init; }

    [JsonPropertyName("forNodes"), Field(2, List = "atomic")]
    public IReadOnlyList<ForNode>? ForNodes { get; init; }
}

[ApiType("io.k8s.api.discovery.v1.ForNode")]
public sealed partial record ForNode : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.discovery.v1.ForZone")]
public sealed partial record ForZone : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.discovery.v1.EndpointPort", MapType = "atomic")]
public sealed partial record EndpointPort : ApiRecord
{
    [Doc("Name of the port.")]
    [Default("\"\"")]
    [JsonPropertyName("name"), Field(1, Zero = Zero.Kept)]
    public string? Name { get; init; }

    [Doc("Transport protocol.")]
    [Default("\"TCP\""), Enum("SCTP", "TCP", "UDP")]
    [JsonPropertyName("protocol"), Field(2, Zero = Zero.Kept)]
    public string? Protocol { get; init; }

    [JsonPropertyName("port"), Field(3)]
    public int? Port { get; init; }

    [JsonPropertyName("appProtocol"), Field(4, Zero = Zero.Kept)]
    public string? AppProtocol { get; init; }
}
