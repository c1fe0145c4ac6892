using MiniKube.Machinery.Hosting.Options;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Authentication.Jwt;

/// <summary>The flags for one OpenID Connect issuer.</summary>
public sealed record OidcOptions
{
    private static readonly string[] DefaultAlgorithms = ["RS256"];

    [Flag("oidc-issuer-url",
        "The URL of the OpenID issuer, only HTTPS scheme will be accepted. If set, it will be used to verify the OIDC JSON Web Token (JWT).")]
    public string IssuerUrl { get; init; } = "";

    [Flag("oidc-client-id", "The client ID for the OpenID Connect client, must be set if oidc-issuer-url is set.")]
    public string ClientId { get; init; } = "";

    [Flag("oidc-ca-file",
        "If set, the OpenID server's certificate will be verified by one of the authorities in the oidc-ca-file, otherwise the host's root CA set will be used.")]
    public string CaFile { get; init; } = "";

    [Flag("oidc-username-claim", "The OpenID claim to use as the user name.")]
    public string UsernameClaim { get; init; } = "sub";

    [Flag("oidc-username-prefix",
        "If provided, all usernames will be prefixed with this value. If not provided, username claims other than 'email' are prefixed by the issuer URL to avoid clashes. To skip any prefixing, provide the value '-'.")]
    public string UsernamePrefix { get; init; } = "";

    [Flag("oidc-groups-claim", "If provided, the name of a claim for specifying user groups: a string or an array of strings.")]
    public string GroupsClaim { get; init; } = "";

    [Flag("oidc-groups-prefix",
        "If provided, all groups will be prefixed with this value to prevent conflicts with other authentication strategies.")]
    public string GroupsPrefix { get; init; } = "";

    [Flag("oidc-required-claim",
        "A key=value pair that describes a required claim in the ID Token. Repeat this flag to specify multiple claims.", NoSplit = true)]
    public string[] RequiredClaims { get; init; } = [];

    [Flag("oidc-signing-algs", "Comma-separated list of allowed JOSE asymmetric signing algorithms.")]
    public string[] SigningAlgorithms { get; init; } = DefaultAlgorithms;

    public bool IsSet => this != new OidcOptions();

    internal JwtConfiguration ToConfiguration()
    {
        Require(IssuerUrl.Length > 0 && ClientId.Length > 0, "--oidc-issuer-url and --oidc-client-id",
            "must be specified together when any oidc-* flags are set");
        Require(RequiredClaims.All(c => c.IndexOf('=', StringComparison.Ordinal) > 0), "--oidc-required-claim", "must be key=value");
        Require(GroupsClaim.Length > 0 || GroupsPrefix.Length == 0, "--oidc-groups-prefix", "needs --oidc-groups-claim");
        Require(SigningAlgorithms.Length > 0, "--oidc-signing-algs", "Required value");
        foreach (string algorithm in SigningAlgorithms) RequireOneOf(algorithm, "--oidc-signing-algs", JwtIssuer.Algorithms);
        string authorities = CaFile.Length > 0 ? File.ReadAllText(CaFile) : "";
        Require(CaFile.Length == 0 || authorities.Length > 0, "--oidc-ca-file", "the file is empty");
        string prefix = UsernamePrefix switch
        {
            "-" => "",
            "" when UsernameClaim != "email" => IssuerUrl + "#",
            _ => UsernamePrefix,
        };
        return new JwtConfiguration
        {
            Issuer = new IssuerConfiguration(IssuerUrl, CertificateAuthority: authorities, Audiences: [ClientId]),
            ClaimValidationRules = [.. RequiredClaims.Select(c => c.Split('=', 2)).Select(pair => new ClaimRule(pair[0], pair[1]))],
            ClaimMappings = new ClaimMappings(new(UsernameClaim, prefix), GroupsClaim.Length > 0 ? new(GroupsClaim, GroupsPrefix) : null),
        };
    }
}
