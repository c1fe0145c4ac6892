using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Authentication;

[Doc("Asks who the caller is.")]
[ApiType("io.k8s.api.authentication.v1.SelfSubjectReview")]
[ApiKind("authentication.k8s.io", "v1", "SelfSubjectReview")]
public sealed partial record SelfSubjectReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The server's answer: the identity of the caller.")]
    [JsonPropertyName("status"), Field(2)]
    public SelfSubjectReviewStatus? Status { get; init; }
}

[Doc("The identity of the caller, as kubectl auth whoami shows it.")]
[ApiType("io.k8s.api.authentication.v1.SelfSubjectReviewStatus")]
public sealed partial record SelfSubjectReviewStatus : ApiRecord
{
    [Doc("The user and groups that the request was authenticated as, after any impersonation.")]
    [JsonPropertyName("userInfo"), Field(1, Zero = Zero.Implied)]
    public UserInfo? UserInfo { get; init; }
}
