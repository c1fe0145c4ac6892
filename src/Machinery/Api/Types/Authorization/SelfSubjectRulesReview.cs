using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Authorization;

[Doc("Asks what the caller may do in a namespace.")]
[ApiType("io.k8s.api.authorization.v1.SelfSubjectRulesReview")]
[ApiKind("authorization.k8s.io", "v1", "SelfSubjectRulesReview")]
public sealed partial record SelfSubjectRulesReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public SelfSubjectRulesReviewSpec? Spec { get; init; }

    [JsonPropertyName("status"), Field(3)]
    public SubjectRulesReviewStatus? Status { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec")]
public sealed partial record SelfSubjectRulesReviewSpec : ApiRecord
{
    [JsonPropertyName("namespace"), Field(1)]
    public string? Namespace { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.SubjectRulesReviewStatus")]
public sealed partial record SubjectRulesReviewStatus : ApiRecord
{
    [JsonPropertyName("resourceRules"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<ResourceRule> ResourceRules { get => field ?? []; init; }

    [JsonPropertyName("nonResourceRules"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<NonResourceRule> NonResourceRules { get => field ?? []; init; }

    [JsonPropertyName("incomplete"), Field(3, Required = true)]
    public bool Incomplete { get; init; }

    [JsonPropertyName("evaluationError"), Field(4)]
    public string? EvaluationError { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.ResourceRule")]
public sealed partial record ResourceRule : ApiRecord
{
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [JsonPropertyName("apiGroups"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? ApiGroups { get; init; }

    [JsonPropertyName("resources"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Resources { get; init; }

    [JsonPropertyName("resourceNames"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? ResourceNames { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.NonResourceRule")]
public sealed partial record NonResourceRule : ApiRecord
{
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [JsonPropertyName("nonResourceURLs"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? NonResourceURLs { get; init; }
}
