using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

[Doc("The requests that a policy is for.")]
[ApiType("io.k8s.api.admissionregistration.v1.MatchResources", MapType = "atomic")]
public sealed partial record MatchResources : ApiRecord
{
    [Doc("The labels of the namespace.")]
    [Default("{}")]
    [JsonPropertyName("namespaceSelector"), Field(1)]
    public LabelSelector? NamespaceSelector { get; init; }

    [Doc("The labels of the object, before or after the change.")]
    [Default("{}")]
    [JsonPropertyName("objectSelector"), Field(2)]
    public LabelSelector? ObjectSelector { get; init; }

    [Doc("One of these has to match.")]
    [JsonPropertyName("resourceRules"), Field(3, List = "atomic")]
    public IReadOnlyList<NamedRuleWithOperations>? ResourceRules { get; init; }

    [Doc("None of these may match.")]
    [JsonPropertyName("excludeResourceRules"), Field(4, List = "atomic")]
    public IReadOnlyList<NamedRuleWithOperations>? ExcludeResourceRules { get; init; }

    [Doc("Whether a rule for one version of a resource is for all of them.")]
    [Default("\"Equivalent\""), Enum("Equivalent", "Exact")]
    [JsonPropertyName("matchPolicy"), Field(7, Zero = Zero.Kept)]
    public string? MatchPolicy { get; init; }
}

[ApiType("io.k8s.api.admissionregistration.v1.NamedRuleWithOperations", MapType = "atomic")]
public sealed partial record NamedRuleWithOperations : ApiRecord, IRequestRule
{
    [Doc("Empty for all names.")]
    [JsonPropertyName("resourceNames"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? ResourceNames { get; init; }

    [Doc("CREATE, UPDATE, DELETE, CONNECT or * for all.")]
    [JsonPropertyName("operations"), Field(1, Inside = 2, List = "atomic")]
    public IReadOnlyList<string>? Operations { get; init; }

    [JsonPropertyName("apiGroups"), Field(1, Inside = 22, List = "atomic")]
    public IReadOnlyList<string>? ApiGroups { get; init; }

    [JsonPropertyName("apiVersions"), Field(2, Inside = 22, List = "atomic")]
    public IReadOnlyList<string>? ApiVersions { get; init; }

    [Doc("pods, pods/status, pods/*, */scale or */*.")]
    [JsonPropertyName("resources"), Field(3, Inside = 22, List = "atomic")]
    public IReadOnlyList<string>? Resources { get; init; }

    [Doc("Cluster, Namespaced or * for both.")]
    [Default("\"*\"")]
    [JsonPropertyName("scope"), Field(4, Inside = 22, Zero = Zero.Kept)]
    public string? Scope { get; init; }
}

[ApiType("io.k8s.api.admissionregistration.v1.MatchCondition")]
public sealed partial record MatchCondition : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("expression"), Field(2, Required = true)]
    public string Expression { get => field ?? ""; init; }
}
