using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Authorization;

[Doc("Asks whether a user may do something.")]
[ApiType("io.k8s.api.authorization.v1.SubjectAccessReview")]
[ApiKind("authorization.k8s.io", "v1", "SubjectAccessReview")]
public sealed partial record SubjectAccessReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public SubjectAccessReviewSpec? Spec { get; init; }

    [JsonPropertyName("status"), Field(3)]
    public SubjectAccessReviewStatus? Status { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.SubjectAccessReviewSpec")]
public sealed partial record SubjectAccessReviewSpec : ApiRecord
{
    [JsonPropertyName("resourceAttributes"), Field(1)]
    public ResourceAttributes? ResourceAttributes { get; init; }

    [JsonPropertyName("nonResourceAttributes"), Field(2)]
    public NonResourceAttributes? NonResourceAttributes { get; init; }

    [JsonPropertyName("user"), Field(3)]
    public string? User { get; init; }

    [JsonPropertyName("groups"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? Groups { get; init; }

    [JsonPropertyName("extra"), Field(5)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra { get; init; }

    [JsonPropertyName("uid"), Field(6)]
    public string? Uid { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.SubjectAccessReviewStatus")]
public sealed partial record SubjectAccessReviewStatus : ApiRecord
{
    [JsonPropertyName("allowed"), Field(1, Required = true)]
    public bool Allowed { get; init; }

    [JsonPropertyName("reason"), Field(2)]
    public string? Reason { get; init; }

    [JsonPropertyName("evaluationError"), Field(3)]
    public string? EvaluationError { get; init; }

    [JsonPropertyName("denied"), Field(4, Zero = Zero.Omitted)]
    public bool? Denied { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.ResourceAttributes")]
public sealed partial record ResourceAttributes : ApiRecord
{
    [JsonPropertyName("namespace"), Field(1)]
    public string? Namespace { get; init; }

    [JsonPropertyName("verb"), Field(2)]
    public string? Verb { get; init; }

    [JsonPropertyName("group"), Field(3)]
    public string? Group { get; init; }

    [JsonPropertyName("version"), Field(4)]
    public string? Version { get; init; }

    [JsonPropertyName("resource"), Field(5)]
    public string? Resource { get; init; }

    [JsonPropertyName("subresource"), Field(6)]
    public string? Subresource { get; init; }

    [JsonPropertyName("name"), Field(7)]
    public string? Name { get; init; }

    [JsonPropertyName("fieldSelector"), Field(8)]
    public FieldSelectorAttributes? FieldSelector { get; init; }

    [JsonPropertyName("labelSelector"), Field(9)]
    public LabelSelectorAttributes? LabelSelector { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.NonResourceAttributes")]
public sealed partial record NonResourceAttributes : ApiRecord
{
    [JsonPropertyName("path"), Field(1)]
    public string? Path { get; init; }

    [JsonPropertyName("verb"), Field(2)]
    public string? Verb { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.FieldSelectorAttributes")]
public sealed partial record FieldSelectorAttributes : ApiRecord
{
    [JsonPropertyName("rawSelector"), Field(1)]
    public string? RawSelector { get; init; }

    [JsonPropertyName("requirements"), Field(2, List = "atomic")]
    public IReadOnlyList<FieldSelectorRequirement>? Requirements { get; init; }
}

[ApiType("io.k8s.api.authorization.v1.LabelSelectorAttributes")]
public sealed partial record LabelSelectorAttributes : ApiRecord
{
    [JsonPropertyName("rawSelector"), Field(1)]
    public string? RawSelector { get; init; }

    [JsonPropertyName("requirements"), Field(2, List = "atomic")]
    public IReadOnlyList<LabelSelectorRequirement>? Requirements { get; init; }
}
