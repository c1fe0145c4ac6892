using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Rbac;

[Doc("Gives a ClusterRole to users, groups or service accounts in the whole cluster.")]
[ApiType("io.k8s.api.rbac.v1.ClusterRoleBinding")]
[ApiKind("rbac.authorization.k8s.io", "v1", "ClusterRoleBinding")]
public sealed partial record ClusterRoleBinding : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("Who gets the role.")]
    [JsonPropertyName("subjects"), Field(2, List = "atomic")]
    public IReadOnlyList<Subject>? Subjects { get; init; }

    [Doc("The role; cannot change.")]
    [JsonPropertyName("roleRef"), Field(3, Required = true, Zero = Zero.Implied)]
    public RoleRef? RoleRef { get; init; }
}

[ApiType("io.k8s.api.rbac.v1.ClusterRoleBindingList")]
[ApiKind("rbac.authorization.k8s.io", "v1", "ClusterRoleBindingList")]
public sealed partial record ClusterRoleBindingList : ApiRecord, IKubeList<ClusterRoleBinding>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ClusterRoleBinding> Items { get => field ?? []; init; }
}
