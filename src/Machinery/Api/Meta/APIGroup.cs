using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Meta;

[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup")]
[ApiKind("", "v1", "APIGroup")]
public sealed partial record APIGroup : ApiRecord
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("versions"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<GroupVersionForDiscovery> Versions { get => field ?? []; init; }

    [JsonPropertyName("preferredVersion"), Field(3)]
    public GroupVersionForDiscovery? PreferredVersion { get; init; }

    [JsonPropertyName("serverAddressByClientCIDRs"), Field(4, List = "atomic")]
    public IReadOnlyList<ServerAddressByClientCIDR>? ServerAddressByClientCIDRs { get; init; }
}

[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIGroupList")]
[ApiKind("", "v1", "APIGroupList")]
public sealed partial record APIGroupList : ApiRecord
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("groups"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<APIGroup> Groups { get => field ?? []; init; }
}

[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery")]
public sealed partial record GroupVersionForDiscovery : ApiRecord
{
    [JsonPropertyName("groupVersion"), Field(1, Required = true)]
    public string GroupVersion { get => field ?? ""; init; }

    [JsonPropertyName("version"), Field(2, Required = true)]
    public string Version { get => field ?? ""; init; }
}

[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR")]
public sealed partial record ServerAddressByClientCIDR : ApiRecord
{
    [JsonPropertyName("clientCIDR"), Field(1, Required = true)]
    public string ClientCIDR { get => field ?? ""; init; }

    [JsonPropertyName("serverAddress"), Field(2, Required = true)]
    public string ServerAddress { get => field ?? ""; init; }
}

[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIVersions")]
[ApiKind("", "v1", "APIVersions")]
public sealed partial record APIVersions : ApiRecord
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("versions"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Versions { get => field ?? []; init; }

    [JsonPropertyName("serverAddressByClientCIDRs"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<ServerAddressByClientCIDR> ServerAddressByClientCIDRs { get => field ?? []; init; }
}
