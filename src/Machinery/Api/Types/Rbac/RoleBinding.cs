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

[ApiType("io.k8s.api.rbac.v1.RoleRef", MapType = "atomic")]
public sealed partial record RoleRef : ApiRecord
{
    [JsonPropertyName("kind"), Field(2, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("API group of the role.")]
    [Default("\"rbac.authorization.k8s.io\"")]
    [JsonPropertyName("apiGroup"), Field(1)]
    public string? ApiGroup { get; init; }

    [Doc("Name of the role.")]
    [JsonPropertyName("name"), Field(3, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.rbac.v1.Subject", MapType = "atomic")]
public sealed partial record Subject : ApiRecord
{
    [JsonPropertyName("kind"), Field(1, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("apiGroup"), Field(2)]
    public string? ApiGroup { get; init; }

    [Doc("Name of the user, group or service account.")]
    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Namespace of the service account.")]
    [JsonPropertyName("namespace"), Field(4)]
    public string? Namespace { get; init; }
}
