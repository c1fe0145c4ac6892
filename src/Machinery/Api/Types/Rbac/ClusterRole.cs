using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Rbac;

[Doc("A set of permissions for the whole cluster, or for use in namespaces.")]
[ApiType("io.k8s.api.rbac.v1.ClusterRole")]
[ApiKind("rbac.authorization.k8s.io", "v1", "ClusterRole")]
public sealed partial record ClusterRole : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What the role allows. Rules only add permissions; none can deny anything.")]
    [JsonPropertyName("rules"), Field(2, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<PolicyRule>? Rules { get; init; }

    [Doc("Other ClusterRoles whose rules are collected here.")]
    [JsonPropertyName("aggregationRule"), Field(3)]
    public AggregationRule? AggregationRule { get; init; }
}

[ApiType("io.k8s.api.rbac.v1.ClusterRoleList")]
[ApiKind("rbac.authorization.k8s.io", "v1", "ClusterRoleList")]
public sealed partial record ClusterRoleList : ApiRecord, IKubeList<ClusterRole>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ClusterRole> Items { get => field ?? []; init; }
}

[Doc("Makes a ClusterRole the sum of other ClusterRoles. A controller then overwrites its rules.")]
[ApiType("io.k8s.api.rbac.v1.AggregationRule")]
public sealed partial record AggregationRule : ApiRecord
{
    [Doc("The rules of every ClusterRole that matches one of these selectors are included.")]
    [JsonPropertyName("clusterRoleSelectors"), Field(1, List = "atomic")]
    public IReadOnlyList<LabelSelector>? ClusterRoleSelectors { get; init; }
}
