using System.Text.Json.Nodes;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Authentication.Jwt;

/// <summary>Passes a JSON Web Token to the issuer that it names. Such tokens are valid for the API server's own audiences.</summary>
internal sealed class JwtTokens(Func<JwtIssuer[]> issuers, IReadOnlyList<string> own) : ITokenAuthenticator
{
    public async ValueTask<TokenResult> AuthenticateTokenAsync(string token, IReadOnlyList<string> audiences,
        CancellationToken cancellationToken)
    {
        if (SignedToken.Peek(token) is not { } claims) return TokenResult.None;
        string? url = ClaimMapping.Text(claims["iss"]);
        if (issuers().FirstOrDefault(i => i.Url == url) is not { } issuer) return TokenResult.None;
        try
        {
            return TokenResult.Success(await issuer.AuthenticateAsync(token, claims, cancellationToken), own).For(audiences);
        }
        catch (TokenRefusedException e)
        {
            return TokenResult.Failure($"oidc: {e.Message}");
        }
    }
}

/// <summary>The message contains nothing of a token whose signature is not verified.</summary>
internal sealed class TokenRefusedException(string message) : Exception(message);

/// <summary>Verifies the tokens of one issuer: signature, audience and lifetime, in this order, and only then the rules of the
/// configuration.</summary>
internal sealed class JwtIssuer
{
    /// <summary>Only asymmetric ones: with any other, the public key would be the secret.</summary>
    public static readonly string[] Algorithms = ["RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "PS256", "PS384", "PS512"];

    private const int ClockSkewSeconds = 60;

    private static readonly JsonWebTokenHandler Handler = new();

    private readonly string[] _audiences;
    private readonly string[] _algorithms;
    private readonly (string Url, Uri Discovery, string Authority) _keySource;
    private readonly IssuerKeys _keys;
    private readonly ClaimMapping _mapping;
    private readonly TimeProvider _time;

    /// <param name="earlier">The issuers before the reload. Their keys are reused, because an issuer may be unreachable.</param>
    /// <exception cref="IOException">The settings have a mistake.</exception>
    public JwtIssuer(JwtConfiguration settings, string field, string[] algorithms, JwtIssuer[] earlier, TimeProvider time)
    {
        IssuerConfiguration issuer = settings.Issuer;
        Require(issuer.Audiences is { Length: > 0 } && !issuer.Audiences.Contains(""), $"{field}.issuer.audiences",
            "Required value: at least one audience is required, and none can be empty");
        if (issuer.Audiences.Length > 1 || issuer.AudienceMatchPolicy.Length > 0)
            RequireOneOf(issuer.AudienceMatchPolicy, $"{field}.issuer.audienceMatchPolicy", "MatchAny");
        Https(issuer.Url, $"{field}.issuer.url");
        string standard = issuer.Url.TrimEnd('/') + "/.well-known/openid-configuration";
        Uri discovery = Https(issuer.DiscoveryURL.Length > 0 ? issuer.DiscoveryURL : standard, $"{field}.issuer.discoveryURL");
        (Url, _audiences, _algorithms, _time) = (issuer.Url, issuer.Audiences, algorithms, time);
        _keySource = (Url, discovery, issuer.CertificateAuthority);
        _keys = Array.Find(earlier, e => e._keySource == _keySource)?._keys
            ?? new IssuerKeys(Url, new ConfiguredServer(discovery, issuer.CertificateAuthority, null, time), time);
        _mapping = new ClaimMapping(settings, field);
    }

    public string Url { get; }

    /// <param name="claims">Those of the token.</param>
    /// <exception cref="TokenRefusedException">The token is not valid.</exception>
    public async Task<UserInfo> AuthenticateAsync(string token, JsonObject claims, CancellationToken cancellationToken)
    {
        await VerifySignatureAsync(token, cancellationToken);
        IEnumerable<JsonNode?> audiences = claims["aud"] is JsonArray several ? several : new[] { claims["aud"] };
        if (!audiences.Any(a => _audiences.Contains(ClaimMapping.Text(a))))
            throw new TokenRefusedException("the token is for another audience");
        double now = _time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;
        if (!(now < Seconds(claims["exp"]))) throw new TokenRefusedException("token is expired, or has no expiry");
        if (claims["nbf"] is { } start && !(now + ClockSkewSeconds >= Seconds(start)))
            throw new TokenRefusedException("token is not valid yet");
        return _mapping.UserOf(claims, cancellationToken);
    }

    private static double? Seconds(JsonNode? claim) => claim is JsonValue value && value.TryGetValue(out double seconds) ? seconds : null;

    private static Uri Https(string text, string field)
    {
        Require(Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { Scheme: "https", UserInfo: "", Query: "", Fragment: "" },
            field, "must be an https URL without a user, a query or a fragment");
        return url;
    }

    private async Task VerifySignatureAsync(string token, CancellationToken cancellationToken)
    {
        JsonObject header = SignedToken.Header(token)!;
        if (!_algorithms.Contains(ClaimMapping.Text(header["alg"])) || header.ContainsKey("crit"))
            throw new TokenRefusedException("the token is signed with an unsupported algorithm");
        var parameters = new TokenValidationParameters
        {
            IssuerSigningKeys = await _keys.GetAsync(ClaimMapping.Text(header["kid"]), cancellationToken),
            ValidAlgorithms = _algorithms,
            RequireSignedTokens = true,

            // The caller checks these, on the same claims that are mapped to the user.
            ValidateIssuer = false,
            ValidateAudience = false,
            ValidateLifetime = false,
        };
        if (!(await Handler.ValidateTokenAsync(token, parameters)).IsValid) throw new TokenRefusedException("failed to verify signature");
    }
}
