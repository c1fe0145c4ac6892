using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Authorization;

[Doc("Asks whether the caller may do something.")]
[ApiType("io.k8s.api.authorization.v1.SelfSubjectAccessReview")]
[ApiKind("authorization.k8s.io", "v1", "SelfSubjectAccessReview")]
public sealed partial record SelfSubjectAccessReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The action to ask about.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public SelfSubjectAccessReviewSpec? Spec { get; init; }

    [Doc("The server's answer: whether the action is allowed, and why.")]
    [JsonPropertyName("status"), Field(3)]
    public SubjectAccessReviewStatus? Status { get; init; }
}

[Doc("An action of the caller to check, as kubectl auth can-i sends it.")]
[ApiType("io.k8s.api.authorization.v1.SelfSubjectAccessReviewSpec")]
public sealed partial record SelfSubjectAccessReviewSpec : ApiRecord
{
    [Doc("An action on API objects, such as listing pods. Set either this or nonResourceAttributes.")]
    [JsonPropertyName("resourceAttributes"), Field(1)]
    public ResourceAttributes? ResourceAttributes { get; init; }

    [Doc("A request for another path, such as /healthz. Set either this or resourceAttributes.")]
    [JsonPropertyName("nonResourceAttributes"), Field(2)]
    public NonResourceAttributes? NonResourceAttributes { get; init; }
}
