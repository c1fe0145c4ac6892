using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("An API group as discovery reports it at /apis/GROUP, with the versions that the server offers.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup")]
[ApiKind("", "v1", "APIGroup")]
public sealed partial record APIGroup : ApiRecord
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [Doc("The group as it appears before the slash in apiVersion, such as apps.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The versions in which the server offers this group.")]
    [JsonPropertyName("versions"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<GroupVersionForDiscovery> Versions { get => field ?? []; init; }

    [Doc("The version that clients use when the user names none.")]
    [JsonPropertyName("preferredVersion"), Field(3)]
    public GroupVersionForDiscovery? PreferredVersion { get; init; }

    [Doc("The address at which clients of each network should reach the server.")]
    [JsonPropertyName("serverAddressByClientCIDRs"), Field(4, List = "atomic")]
    public IReadOnlyList<ServerAddressByClientCIDR>? ServerAddressByClientCIDRs { get; init; }
}

[Doc("The answer to GET /apis, which names every API group except the core group.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIGroupList")]
[ApiKind("", "v1", "APIGroupList")]
public sealed partial record APIGroupList : ApiRecord
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [Doc("One entry for each API group, with its versions.")]
    [JsonPropertyName("groups"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<APIGroup> Groups { get => field ?? []; init; }
}

[Doc("One version of an API group, as discovery reports it.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery")]
public sealed partial record GroupVersionForDiscovery : ApiRecord
{
    [Doc("The value to write in apiVersion, such as apps/v1.")]
    [JsonPropertyName("groupVersion"), Field(1, Required = true)]
    public string GroupVersion { get => field ?? ""; init; }

    [Doc("The version without its group, such as v1.")]
    [JsonPropertyName("version"), Field(2, Required = true)]
    public string Version { get => field ?? ""; init; }
}

[Doc("Tells the clients of one network which address of the API server to use.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR")]
public sealed partial record ServerAddressByClientCIDR : ApiRecord
{
    [Doc("The network of the clients, such as 0.0.0.0/0 for all of them.")]
    [JsonPropertyName("clientCIDR"), Field(1, Required = true)]
    public string ClientCIDR { get => field ?? ""; init; }

    [Doc("The host name or IP address to connect to, optionally with a port.")]
    [JsonPropertyName("serverAddress"), Field(2, Required = true)]
    public string ServerAddress { get => field ?? ""; init; }
}

[Doc("The answer to GET /api, which names the versions of the core group.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIVersions")]
[ApiKind("", "v1", "APIVersions")]
public sealed partial record APIVersions : ApiRecord
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [Doc("The versions in which the server offers the core group, such as v1.")]
    [JsonPropertyName("versions"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Versions { get => field ?? []; init; }

    [Doc("The address at which clients of each network should reach the server.")]
    [JsonPropertyName("serverAddressByClientCIDRs"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<ServerAddressByClientCIDR> ServerAddressByClientCIDRs { get => field ?? []; init; }
}
