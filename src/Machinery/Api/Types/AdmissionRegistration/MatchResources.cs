using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

[Doc("The requests that a policy is for.")]
[ApiType("io.k8s.api.admissionregistration.v1.MatchResources", MapType = "atomic")]
public sealed partial record MatchResources : ApiRecord
{
    [Doc("Matches only objects in namespaces with these labels; empty for all.")]
    [Default("{}")]
    [JsonPropertyName("namespaceSelector"), Field(1)]
    public LabelSelector? NamespaceSelector { get; init; }

    [Doc("The labels of the object, before or after the change.")]
    [Default("{}")]
    [JsonPropertyName("objectSelector"), Field(2)]
    public LabelSelector? ObjectSelector { get; init; }

    [Doc("The operations and resources to match; one of the rules has to match.")]
    [JsonPropertyName("resourceRules"), Field(3, List = "atomic")]
    public IReadOnlyList<NamedRuleWithOperations>? ResourceRules { get; init; }

    [Doc("Requests that match one of these rules are left out, even if resourceRules match them.")]
    [JsonPropertyName("excludeResourceRules"), Field(4, List = "atomic")]
    public IReadOnlyList<NamedRuleWithOperations>? ExcludeResourceRules { get; init; }

    [Doc("Whether a rule for one version of a resource is for all of them.")]
    [Default("\"Equivalent\""), Enum("Equivalent", "Exact")]
    [JsonPropertyName("matchPolicy"), Field(7, Zero = Zero.Kept)]
    public string? MatchPolicy { get; init; }
}

[Doc("Matches requests by operation and resource, and optionally by the name of the object.")]
[ApiType("io.k8s.api.admissionregistration.v1.NamedRuleWithOperations", MapType = "atomic")]
public sealed partial record NamedRuleWithOperations : ApiRecord, IRequestRule
{
    [Doc("The names of the objects to match; empty for all names.")]
    [JsonPropertyName("resourceNames"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? ResourceNames { get; init; }

    [Doc("CREATE, UPDATE, DELETE, CONNECT or * for all.")]
    [JsonPropertyName("operations"), Field(1, Inside = 2, List = "atomic")]
    public IReadOnlyList<string>? Operations { get; init; }

    [Doc("The API groups to match: an empty string for the core group, or * for all.")]
    [JsonPropertyName("apiGroups"), Field(1, Inside = 22, List = "atomic")]
    public IReadOnlyList<string>? ApiGroups { get; init; }

    [Doc("The API versions to match, such as v1, or * for all.")]
    [JsonPropertyName("apiVersions"), Field(2, Inside = 22, List = "atomic")]
    public IReadOnlyList<string>? ApiVersions { get; init; }

    [Doc("The resources to match, such as pods, pods/status, pods/* or */scale. * means all resources, and */* also their subresources.")]
    [JsonPropertyName("resources"), Field(3, Inside = 22, List = "atomic")]
    public IReadOnlyList<string>? Resources { get; init; }

    [Doc("Cluster, Namespaced or * for both.")]
    [Default("\"*\"")]
    [JsonPropertyName("scope"), Field(4, Inside = 22, Zero = Zero.Kept)]
    public string? Scope { get; init; }
}

[Doc("A test in CEL that a request must pass before a webhook or policy applies to it.")]
[ApiType("io.k8s.api.admissionregistration.v1.MatchCondition")]
public sealed partial record MatchCondition : ApiRecord
{
    [Doc("Identifies the condition in logs and errors; unique in its list.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("A CEL expression that is true for the requests to match. It can read object, oldObject, request and authorizer.")]
    [JsonPropertyName("expression"), Field(2, Required = true)]
    public string Expression { get => field ?? ""; init; }
}
