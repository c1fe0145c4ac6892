namespace MiniKube.ControlPlane.ApiServer.Authentication.Jwt;

/// <summary>An item of <c>jwt</c> in the file of <c>--authentication-config</c>.</summary>
internal sealed record JwtConfiguration
{
    public IssuerConfiguration Issuer { get => field ?? new(); init; }

    public ClaimRule[] ClaimValidationRules { get => field ?? []; init; }

    public ClaimMappings ClaimMappings { get => field ?? new(); init; }

    public UserRule[] UserValidationRules { get => field ?? []; init; }
}

internal sealed record IssuerConfiguration(
    string Url = "", string DiscoveryURL = "", string CertificateAuthority = "", string[]? Audiences = null,
        string AudienceMatchPolicy = "");

internal sealed record ClaimRule(string Claim = "", string RequiredValue = "", string Expression = "", string Message = "");

internal sealed record UserRule(string Expression = "", string Message = "");

internal sealed record ClaimMappings(
    PrefixedMapping? Username = null, PrefixedMapping? Groups = null, UidMapping? Uid = null, ExtraMapping[]? Extra = null);

internal sealed record PrefixedMapping(string Claim = "", string? Prefix = null, string Expression = "");

internal sealed record UidMapping(string Claim = "", string Expression = "");

internal sealed record ExtraMapping(string Key = "", string ValueExpression = "");
