using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Networking;

[Doc("An address of a Service, reserved.")]
[ApiType("io.k8s.api.networking.v1.IPAddress")]
[ApiKind("networking.k8s.io", "v1", "IPAddress")]
public sealed partial record IPAddress : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public IPAddressSpec? Spec { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IPAddressSpec")]
public sealed partial record IPAddressSpec : ApiRecord
{
    [JsonPropertyName("parentRef"), Field(1, Required = true)]
    public ParentReference? ParentRef { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IPAddressList")]
[ApiKind("networking.k8s.io", "v1", "IPAddressList")]
public sealed partial record IPAddressList : ApiRecord, IKubeList<IPAddress>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<IPAddress> Items { get => field ?? []; init; }
}

[ApiType("io.k8s.api.networking.v1.ParentReference")]
public sealed partial record ParentReference : ApiRecord
{
    [JsonPropertyName("group"), Field(1)]
    public string? Group { get; init; }

    [JsonPropertyName("resource"), Field(2, Required = true)]
    public string Resource { get => field ?? ""; init; }

    [JsonPropertyName("namespace"), Field(3)]
    public string? Namespace { get; init; }

    [JsonPropertyName("name"), Field(4, Required = true)]
    public string Name { get => field ?? ""; init; }
}
