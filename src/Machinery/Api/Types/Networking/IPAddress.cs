using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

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

    [Doc("The object that the address is reserved for. The address itself is metadata.name.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public IPAddressSpec? Spec { get; init; }
}

[Doc("Says who holds an IP address.")]
[ApiType("io.k8s.api.networking.v1.IPAddressSpec")]
public sealed partial record IPAddressSpec : ApiRecord
{
    [Doc("The object that uses the address, usually a Service; cannot change.")]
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

[Doc("Points to the object that holds an IP address.")]
[ApiType("io.k8s.api.networking.v1.ParentReference")]
public sealed partial record ParentReference : ApiRecord
{
    [Doc("The API group of the holder; empty for a Service.")]
    [JsonPropertyName("group"), Field(1)]
    public string? Group { get; init; }

    [Doc("The plural name of the holder's resource, such as services.")]
    [JsonPropertyName("resource"), Field(2, Required = true)]
    public string Resource { get => field ?? ""; init; }

    [Doc("The namespace that the holder is in.")]
    [JsonPropertyName("namespace"), Field(3)]
    public string? Namespace { get; init; }

    [Doc("The holder's metadata.name.")]
    [JsonPropertyName("name"), Field(4, Required = true)]
    public string Name { get => field ?? ""; init; }
}
