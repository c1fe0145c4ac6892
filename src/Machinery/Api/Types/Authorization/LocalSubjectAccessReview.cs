using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Authorization;

[Doc("Asks whether a user may do something in a namespace.")]
[ApiType("io.k8s.api.authorization.v1.LocalSubjectAccessReview")]
[ApiKind("authorization.k8s.io", "v1", "LocalSubjectAccessReview")]
public sealed partial record LocalSubjectAccessReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The user and the action to ask about. The action's namespace must be the review's own.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public SubjectAccessReviewSpec? Spec { get; init; }

    [Doc("The server's answer: whether the action is allowed, and why.")]
    [JsonPropertyName("status"), Field(3)]
    public SubjectAccessReviewStatus? Status { get; init; }
}
