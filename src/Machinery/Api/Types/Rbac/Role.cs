using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Rbac;

[Doc("A set of permissions within a namespace.")]
[ApiType("io.k8s.api.rbac.v1.Role")]
[ApiKind("rbac.authorization.k8s.io", "v1", "Role")]
public sealed partial record Role : ApiRecord, IKubeObject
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
}

[ApiType("io.k8s.api.rbac.v1.RoleList")]
[ApiKind("rbac.authorization.k8s.io", "v1", "RoleList")]
public sealed partial record RoleList : ApiRecord, IKubeList<Role>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Role> Items { get => field ?? []; init; }
}

[Doc("Allows some verbs on some resources, or on paths that are not resources.")]
[ApiType("io.k8s.api.rbac.v1.PolicyRule")]
public sealed partial record PolicyRule : ApiRecord
{
    [Doc("What may be done, such as get, list, watch, create, update, patch or delete, or * for all.")]
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [Doc("The API groups of the resources, such as apps: an empty string for the core group, or * for all.")]
    [JsonPropertyName("apiGroups"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? ApiGroups { get; init; }

    [Doc("The resources by their plural names, such as pods or pods/log, or * for all.")]
    [JsonPropertyName("resources"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Resources { get; init; }

    [Doc("Names to which the rule is restricted.")]
    [JsonPropertyName("resourceNames"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? ResourceNames { get; init; }

    [Doc("URL paths that are not resources.")]
    [JsonPropertyName("nonResourceURLs"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? NonResourceURLs { get; init; }
}
