using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("The addresses behind a Service. EndpointSlice takes its place.")]
[ApiType("io.k8s.api.core.v1.Endpoints")]
[ApiKind("", "v1", "Endpoints")]
public sealed partial record Endpoints : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("Addresses grouped by common ports.")]
    [JsonPropertyName("subsets"), Field(2, List = "atomic")]
    public IReadOnlyList<EndpointSubset>? Subsets { get; init; }
}

[ApiType("io.k8s.api.core.v1.EndpointsList")]
[ApiKind("", "v1", "EndpointsList")]
public sealed partial record EndpointsList : ApiRecord, IKubeList<Endpoints>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Endpoints> Items { get => field ?? []; init; }
}

[Doc("Addresses of a Service's backends that all offer the same ports.")]
[ApiType("io.k8s.api.core.v1.EndpointSubset")]
public sealed partial record EndpointSubset : ApiRecord
{
    [Doc("The backends that are ready and get traffic.")]
    [JsonPropertyName("addresses"), Field(1, List = "atomic")]
    public IReadOnlyList<EndpointAddress>? Addresses { get; init; }

    [Doc("The backends that get no traffic yet, for example because their readiness probe fails.")]
    [JsonPropertyName("notReadyAddresses"), Field(2, List = "atomic")]
    public IReadOnlyList<EndpointAddress>? NotReadyAddresses { get; init; }

    [Doc("The ports that each of the addresses offers.")]
    [JsonPropertyName("ports"), Field(3, List = "atomic")]
    public IReadOnlyList<EndpointPort>? Ports { get; init; }
}

[Doc("One backend of a Service, usually a pod.")]
[ApiType("io.k8s.api.core.v1.EndpointAddress", MapType = "atomic")]
public sealed partial record EndpointAddress : ApiRecord
{
    [Doc("The address that traffic is sent to; not a loopback or link-local one.")]
    [JsonPropertyName("ip"), Field(1, Required = true)]
    public string Ip { get => field ?? ""; init; }

    [Doc("The object that has this address, usually a pod.")]
    [JsonPropertyName("targetRef"), Field(2)]
    public ObjectReference? TargetRef { get; init; }

    [Doc("Gives the backend its own DNS name below a headless Service: HOSTNAME.SERVICE.NAMESPACE.svc.")]
    [JsonPropertyName("hostname"), Field(3)]
    public string? Hostname { get; init; }

    [Doc("The node that the backend runs on, so that traffic can be kept on a node.")]
    [JsonPropertyName("nodeName"), Field(4, Zero = Zero.Kept)]
    public string? NodeName { get; init; }
}

[Doc("A port on which the backends of a Service listen.")]
[ApiType("io.k8s.api.core.v1.EndpointPort", MapType = "atomic")]
public sealed partial record EndpointPort : ApiRecord
{
    [Doc("The name of the Service's port that leads here; empty if that port has no name.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("The number on the backends, which is the Service's targetPort.")]
    [JsonPropertyName("port"), Field(2, Required = true)]
    public int Port { get; init; }

    [Doc("The transport protocol: TCP (the default), UDP or SCTP.")]
    [Default("\"TCP\""), Enum("SCTP", "TCP", "UDP")]
    [JsonPropertyName("protocol"), Field(3)]
    public string? Protocol { get; init; }

    [Doc("A hint for proxies about the application protocol, such as http or kubernetes.io/h2c.")]
    [JsonPropertyName("appProtocol"), Field(4, Zero = Zero.Kept)]
    public string? AppProtocol { get; init; }
}
