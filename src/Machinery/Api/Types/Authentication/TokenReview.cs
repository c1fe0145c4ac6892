using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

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

    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public TokenReviewSpec? Spec { get; init; }

    [JsonPropertyName("status"), Field(3)]
    public TokenReviewStatus? Status { get; init; }
}

[ApiType("io.k8s.api.authentication.v1.TokenReviewSpec")]
public sealed partial record TokenReviewSpec : ApiRecord
{
    [JsonPropertyName("token"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Token { get => field ?? ""; init; }

    [JsonPropertyName("audiences"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Audiences { get; init; }
}

[ApiType("io.k8s.api.authentication.v1.TokenReviewStatus")]
public sealed partial record TokenReviewStatus : ApiRecord
{
    [JsonPropertyName("authenticated"), Field(1, Zero = Zero.Omitted)]
    public bool? Authenticated { get; init; }

    [JsonPropertyName("user"), Field(2, Zero = Zero.Implied)]
    public UserInfo? User { get; init; }

    [JsonPropertyName("error"), Field(3)]
    public string? Error { get; init; }

    [JsonPropertyName("audiences"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? Audiences { get; init; }
}

[ApiType("io.k8s.api.authentication.v1.UserInfo")]
public sealed partial record UserInfo : ApiRecord
{
    [JsonPropertyName("username"), Field(1)]
    public string? Username { get; init; }

    [JsonPropertyName("uid"), Field(2)]
    public string? Uid { get; init; }

    [JsonPropertyName("groups"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Groups { get; init; }

    [JsonPropertyName("extra"), Field(4)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra { get; init; }
}
