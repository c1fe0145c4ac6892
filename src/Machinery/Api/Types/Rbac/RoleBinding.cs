using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Rbac;

[Doc("Gives a role to users, groups or service accounts within a namespace.")]
[ApiType("io.k8s.api.rbac.v1.RoleBinding")]
[ApiKind("rbac.authorization.k8s.io", "v1", "RoleBinding")]
public sealed partial record RoleBinding : ApiRecord, IKubeObject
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

[ApiType("io.k8s.api.rbac.v1.RoleBindingList")]
[ApiKind("rbac.authorization.k8s.io", "v1", "RoleBindingList")]
public sealed partial record RoleBindingList : ApiRecord, IKubeList<RoleBinding>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<RoleBinding> Items { get => field ?? []; init; }
}

[Doc("Points to the role whose permissions a binding grants.")]
[ApiType("io.k8s.api.rbac.v1.RoleRef", MapType = "atomic")]
public sealed partial record RoleRef : ApiRecord
{
    [Doc("ClusterRole, or Role for a role in the namespace of a RoleBinding.")]
    [JsonPropertyName("kind"), Field(2, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("Always rbac.authorization.k8s.io.")]
    [Default("\"rbac.authorization.k8s.io\"")]
    [JsonPropertyName("apiGroup"), Field(1)]
    public string? ApiGroup { get; init; }

    [Doc("The Role or ClusterRole to grant. The binding grants nothing while it does not exist.")]
    [JsonPropertyName("name"), Field(3, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }
}

[Doc("A user, group or service account that a binding gives a role to.")]
[ApiType("io.k8s.api.rbac.v1.Subject", MapType = "atomic")]
public sealed partial record Subject : ApiRecord
{
    [Doc("What sort of identity the name stands for: User, Group or ServiceAccount.")]
    [JsonPropertyName("kind"), Field(1, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("Empty for a ServiceAccount, and rbac.authorization.k8s.io for a User or Group; filled in by default.")]
    [JsonPropertyName("apiGroup"), Field(2)]
    public string? ApiGroup { get; init; }

    [Doc("Name of the user, group or service account.")]
    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Namespace of the service account.")]
    [JsonPropertyName("namespace"), Field(4)]
    public string? Namespace { get; init; }
}
