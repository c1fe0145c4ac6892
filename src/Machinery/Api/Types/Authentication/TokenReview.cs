using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Authentication;

[Doc("Asks whether a token is good, and whose it is.")]
[ApiType("io.k8s.api.authentication.v1.TokenReview")]
[ApiKind("authentication.k8s.io", "v1", "TokenReview")]
public sealed partial record TokenReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The token to check.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public TokenReviewSpec? Spec { get; init; }

    [Doc("The server's answer: whether the token is valid, and whose it is.")]
    [JsonPropertyName("status"), Field(3)]
    public TokenReviewStatus? Status { get; init; }
}

[Doc("A bearer token for the API server to authenticate.")]
[ApiType("io.k8s.api.authentication.v1.TokenReviewSpec")]
public sealed partial record TokenReviewSpec : ApiRecord
{
    [Doc("The bearer token that a client has presented.")]
    [JsonPropertyName("token"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Token { get => field ?? ""; init; }

    [Doc("The token must be meant for at least one of these; the API server's own audiences if empty.")]
    [JsonPropertyName("audiences"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Audiences { get; init; }
}

[Doc("The result of authenticating a token.")]
[ApiType("io.k8s.api.authentication.v1.TokenReviewStatus")]
public sealed partial record TokenReviewStatus : ApiRecord
{
    [Doc("True if the token is valid and belongs to a known user.")]
    [JsonPropertyName("authenticated"), Field(1, Zero = Zero.Omitted)]
    public bool? Authenticated { get; init; }

    [Doc("The user that the token belongs to, if it is valid.")]
    [JsonPropertyName("user"), Field(2, Zero = Zero.Implied)]
    public UserInfo? User { get; init; }

    [Doc("Why the token could not be verified, for example because it has expired.")]
    [JsonPropertyName("error"), Field(3)]
    public string? Error { get; init; }

    [Doc("Those of the requested audiences that the token is meant for.")]
    [JsonPropertyName("audiences"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? Audiences { get; init; }
}

[Doc("An authenticated identity, on which authorization is based.")]
[ApiType("io.k8s.api.authentication.v1.UserInfo")]
public sealed partial record UserInfo : ApiRecord
{
    [Doc("The name that role bindings refer to, such as system:serviceaccount:default:builder.")]
    [JsonPropertyName("username"), Field(1)]
    public string? Username { get; init; }

    [Doc("Tells this user apart from an earlier or later one with the same name.")]
    [JsonPropertyName("uid"), Field(2)]
    public string? Uid { get; init; }

    [Doc("The groups that the user is a member of, such as system:authenticated.")]
    [JsonPropertyName("groups"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Groups { get; init; }

    [Doc("Further attributes from the authenticator, such as the pod that a token is bound to.")]
    [JsonPropertyName("extra"), Field(4)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra { get; init; }
}
