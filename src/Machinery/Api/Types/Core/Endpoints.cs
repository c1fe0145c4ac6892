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

[ApiType("io.k8s.api.core.v1.EndpointSubset")]
public sealed partial record EndpointSubset : ApiRecord
{
    [JsonPropertyName("addresses"), Field(1, List = "atomic")]
    public IReadOnlyList<EndpointAddress>? Addresses { get; init; }

    [JsonPropertyName("notReadyAddresses"), Field(2, List = "atomic")]
    public IReadOnlyList<EndpointAddress>? NotReadyAddresses { get; init; }

    [JsonPropertyName("ports"), Field(3, List = "atomic")]
    public IReadOnlyList<EndpointPort>? Ports { get; init; }
}

[ApiType("io.k8s.api.core.v1.EndpointAddress", MapType = "atomic")]
public sealed partial record EndpointAddress : ApiRecord
{
    [JsonPropertyName("ip"), Field(1, Required = true)]
    public string Ip { get => field ?? ""; init; }

    [JsonPropertyName("targetRef"), Field(2)]
    public ObjectReference? TargetRef { get; init; }

    [JsonPropertyName("hostname"), Field(3)]
    public string? Hostname { get; init; }

    [JsonPropertyName("nodeName"), Field(4, Zero = Zero.Kept)]
    public string? NodeName { get; init; }
}

[ApiType("io.k8s.api.core.v1.EndpointPort", MapType = "atomic")]
public sealed partial record EndpointPort : ApiRecord
{
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [JsonPropertyName("port"), Field(2, Required = true)]
    public int Port { get; init; }

    [Doc("Transport protocol.")]
    [Default("\"TCP\""), Enum("SCTP", "TCP", "UDP")]
    [JsonPropertyName("protocol"), Field(3)]
    public string? Protocol { get; init; }

    [JsonPropertyName("appProtocol"), Field(4, Zero = Zero.Kept)]
    public string? AppProtocol { get; init; }
}
