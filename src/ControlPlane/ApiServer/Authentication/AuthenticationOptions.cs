using MiniKube.ControlPlane.ApiServer.Authentication.Jwt;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>The authentication flags. A method without its flag is disabled; an empty string means that the flag is not set.</summary>
public sealed record AuthenticationOptions
{
    [Flag("client-ca-file",
        "If set, any request presenting a client certificate signed by one of the authorities in the client-ca-file is authenticated with an identity corresponding to the CommonName of the client certificate.")]
    public string ClientCaFile { get; init; } = "";

    [FlagGroup]
    public RequestHeaderOptions RequestHeader { get; init; } = new();

    [Flag("service-account-key-file",
        "File containing PEM-encoded x509 RSA or ECDSA private or public keys, used to verify ServiceAccount tokens. The flag can be specified multiple times.")]
    public string[] ServiceAccountKeyFiles { get; init; } = [];

    [Flag("service-account-signing-key-file",
        "Path to the file that contains the private key of the service account token issuer, which signs issued tokens.")]
    public string ServiceAccountSigningKeyFile { get; init; } = "";

    [Flag("service-account-issuer",
        "Identifier of the service account token issuer. If specified multiple times, the first is used to generate tokens and all are accepted.")]
    public string[] ServiceAccountIssuers { get; init; } = [];

    [Flag("service-account-jwks-uri",
        "Overrides the URI for the JSON Web Key Set in the discovery doc served at /.well-known/openid-configuration.")]
    public string ServiceAccountJwksUri { get; init; } = "";

    [Flag("api-audiences", "Identifiers of the API. A token must be bound to at least one of these audiences. Defaults to the issuers.")]
    public string[] ApiAudiences { get; init; } = [];

    [Flag("service-account-max-token-expiration",
        "The maximum validity duration of a token created by the service account token issuer. 0 for no limit.")]
    public TimeSpan MaxTokenExpiration { get; init; } = TimeSpan.Zero;

    [Flag("service-account-extend-token-expiration",
        "If true, the token that a pod gets by default is valid for a year instead of an hour, for programs that read it only once. It still ends with the pod.")]
    public bool ExtendTokenExpiration { get; init; } = true;

    [Flag("token-auth-file",
        "If set, the CSV file with static tokens (token,user,uid,\"group1,group2\") that will be used to secure the secure port of the API server via token authentication.")]
    public string TokenAuthFile { get; init; } = "";

    [Flag("enable-bootstrap-token-auth",
        "Enable to allow secrets of type 'bootstrap.kubernetes.io/token' in the 'kube-system' namespace to be used for TLS bootstrapping authentication.")]
    public bool EnableBootstrapTokens { get; init; } = true;

    [Flag("anonymous-auth",
        "Enables anonymous requests to the health and version endpoints and to the ConfigMap kube-public/cluster-info. Anonymous requests have a username of system:anonymous, and a group name of system:unauthenticated.")]
    public bool AnonymousAuth { get; init; } = true;

    [Flag("authentication-config",
        "File with Authentication Configuration to configure the JWT Token authenticator or the anonymous authenticator. This flag is mutually exclusive with the --oidc-* flags.")]
    public string ConfigFile { get; init; } = "";

    [FlagGroup]
    public OidcOptions Oidc { get; init; } = new();

    [Flag("authentication-token-webhook-config-file",
        "File with webhook configuration for token authentication in kubeconfig format. The API server will query the remote service to determine authentication for bearer tokens.")]
    public string WebhookConfigFile { get; init; } = "";

    [Flag("authentication-token-webhook-version",
        "The API version of the authentication.k8s.io TokenReview to send to and expect from the webhook.")]
    public string WebhookVersion { get; init; } = "v1beta1";

    [Flag("authentication-token-webhook-cache-ttl", "The duration to cache responses from the webhook token authenticator.")]
    public TimeSpan WebhookCacheTtl { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The effective audiences.</summary>
    public IReadOnlyList<string> Audiences => ApiAudiences.Length > 0 ? ApiAudiences : ServiceAccountIssuers;
}
