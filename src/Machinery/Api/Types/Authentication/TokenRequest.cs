using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Authentication;

[Doc("Asks for a token of a service account.")]
[ApiType("io.k8s.api.authentication.v1.TokenRequest")]
[ApiKind("authentication.k8s.io", "v1", "TokenRequest")]
public sealed partial record TokenRequest : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The audiences and lifetime of the token, and the object that it is bound to.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public TokenRequestSpec? Spec { get; init; }

    [Doc("The server's answer: the token and its expiry.")]
    [JsonPropertyName("status"), Field(3)]
    public TokenRequestStatus? Status { get; init; }
}

[Doc("The properties of the service account token to issue.")]
[ApiType("io.k8s.api.authentication.v1.TokenRequestSpec")]
public sealed partial record TokenRequestSpec : ApiRecord
{
    [Doc("Whom the token is meant for.")]
    [JsonPropertyName("audiences"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Audiences { get; init; }

    [Doc("A Pod, Secret or Node; the token stops being valid when that object is deleted.")]
    [JsonPropertyName("boundObjectRef"), Field(3)]
    public BoundObjectReference? BoundObjectRef { get; init; }

    [Doc("Seconds for which the token should be valid: at least 600, and 3600 by default. The server may choose another lifetime.")]
    [Default("3600")]
    [JsonPropertyName("expirationSeconds"), Field(4)]
    public long? ExpirationSeconds { get; init; }

    [Doc("Belongs to the feature gate APIServerWebhookAuthenticationToken, which MiniKube lacks. It has no effect.")]
    [JsonPropertyName("attestations"), Field(5)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Attestations { get; init; }
}

[Doc("A newly issued service account token. The server does not store it.")]
[ApiType("io.k8s.api.authentication.v1.TokenRequestStatus")]
public sealed partial record TokenRequestStatus : ApiRecord
{
    [Doc("The signed JSON Web Token, to send in the header Authorization: Bearer.")]
    [JsonPropertyName("token"), Field(1)]
    public string? Token { get; init; }

    [Doc("When the token stops being valid.")]
    [JsonPropertyName("expirationTimestamp"), Field(2)]
    public Time? ExpirationTimestamp { get; init; }
}

[Doc("The object whose deletion invalidates a token.")]
[ApiType("io.k8s.api.authentication.v1.BoundObjectReference")]
public sealed partial record BoundObjectReference : ApiRecord
{
    [Doc("The API version of the object: v1.")]
    [JsonPropertyName("apiVersion"), Field(2)]
    public string? ApiVersion { get; init; }

    [Doc("The kind of the object: Pod, Secret or Node.")]
    [JsonPropertyName("kind"), Field(1)]
    public string? Kind { get; init; }

    [Doc("If set, the token is issued only if the object has this uid.")]
    [JsonPropertyName("uid"), Field(4)]
    public string? Uid { get; init; }

    [Doc("The name of the object. A Pod or Secret must be in the service account's namespace.")]
    [JsonPropertyName("name"), Field(3)]
    public string? Name { get; init; }
}
