using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.ApiRegistration;

[Doc("Says which server serves a version of an API group. The name is <version>.<group>.")]
[ApiType("io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService")]
[ApiKind("apiregistration.k8s.io", "v1", "APIService")]
public sealed partial record APIService : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The group and version, and the server to which their requests are forwarded.")]
    [JsonPropertyName("spec"), Field(2)]
    public APIServiceSpec? Spec { get; init; }

    [Doc("Whether the API server can reach that server.")]
    [JsonPropertyName("status"), Field(3)]
    public APIServiceStatus? Status { get; init; }
}

[Doc("Where the API server forwards the requests for one group and version, and how it verifies that server.")]
[ApiType("io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec")]
public sealed partial record APIServiceSpec : ApiRecord
{
    [Doc("The Service of the server. Not set if this API server serves the group itself.")]
    [JsonPropertyName("service"), Field(1)]
    public ApiServiceReference? Service { get; init; }

    [Doc("The API group whose requests are forwarded, such as metrics.k8s.io.")]
    [JsonPropertyName("group"), Field(2)]
    public string? Group { get; init; }

    [Doc("The version of the group whose requests are forwarded, such as v1beta1.")]
    [JsonPropertyName("version"), Field(3)]
    public string? Version { get; init; }

    [Doc("Disables the verification of the server's certificate. Use caBundle instead.")]
    [JsonPropertyName("insecureSkipTLSVerify"), Field(4, Zero = Zero.Omitted)]
    public bool? InsecureSkipTLSVerify { get; init; }

    [Doc("PEM-encoded authorities of the server's certificate. If it is not set, the authorities of the API server's machine are used.")]
    [JsonPropertyName("caBundle"), Field(5, List = "atomic")]
    public byte[]? CaBundle { get; init; }

    [Doc("The priority of the group among all groups, from 1 to 20000. The highest value of its versions counts.")]
    [JsonPropertyName("groupPriorityMinimum"), Field(7, Required = true)]
    public int GroupPriorityMinimum { get; init; }

    [Doc("The priority of the version within its group, from 1 to 1000.")]
    [JsonPropertyName("versionPriority"), Field(8, Required = true)]
    public int VersionPriority { get; init; }
}

[Doc("The Service in front of an aggregated API server.")]
[ApiType("io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference")]
public sealed partial record ApiServiceReference : ApiRecord
{
    [Doc("The namespace that the server's Service is in.")]
    [JsonPropertyName("namespace"), Field(1)]
    public string? Namespace { get; init; }

    [Doc("The Service that receives the forwarded requests.")]
    [JsonPropertyName("name"), Field(2)]
    public string? Name { get; init; }

    [Doc("The port of the Service to connect to; 443 by default.")]
    [Default("443")]
    [JsonPropertyName("port"), Field(3)]
    public int? Port { get; init; }
}

[Doc("The result of the API server's checks of an aggregated API.")]
[ApiType("io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceStatus")]
public sealed partial record APIServiceStatus : ApiRecord
{
    [Doc("Available says whether the group can be used.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<APIServiceCondition>? Conditions { get; init; }
}

[Doc("Says whether an aggregated API can be used, and if not, why.")]
[ApiType("io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceCondition")]
public sealed partial record APIServiceCondition : ApiRecord
{
    [Doc("The aspect that is reported: Available.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastTransitionTime"), Field(3, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(5)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceList")]
[ApiKind("apiregistration.k8s.io", "v1", "APIServiceList")]
public sealed partial record APIServiceList : ApiRecord, IKubeList<APIService>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<APIService> Items { get => field ?? []; init; }
}
