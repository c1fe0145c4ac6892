using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authentication.Jwt;
using MiniKube.ControlPlane.ApiServer.Configuration;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>What <c>--authentication-config</c> says, or the flags that it replaces: the issuers of JSON Web Tokens, and the paths that are
/// open to requests without credentials. The issuers follow changes of the file.</summary>
public sealed class AuthenticationFile
{
    private const string Flag = "authentication-config";

    private readonly AuthenticationOptions _options;
    private readonly Instruments _instruments;
    private AuthenticationConfiguration? _first;
    private JwtIssuer[] _issuers = [];

    /// <exception cref="IOException">A flag or the file has a mistake.</exception>
    public AuthenticationFile(AuthenticationOptions options, Instruments instruments)
    {
        (_options, _instruments) = (options, instruments);
        if (options.ConfigFile.Length > 0)
        {
            Require(!options.Oidc.IsSet, $"--{Flag}", "authentication-config file and oidc-* flags are mutually exclusive");
            var file = new ReloadingConfiguration<JwtIssuer[]>("authentication", options.ConfigFile,
                () => Load(Flag, options.ConfigFile, AuthenticationJson.Default.AuthenticationConfiguration, Build), instruments);
            Tokens = new JwtTokens(() => file.Current, options.Audiences);
        }
        else if (options.Oidc.IsSet)
        {
            JwtIssuer[] issuers = [Issuer(options.Oidc.ToConfiguration(), "--oidc-*", options.Oidc.SigningAlgorithms)];
            Tokens = new JwtTokens(() => issuers, options.Audiences);
        }
    }

    /// <summary>Null if there can be no issuers.</summary>
    public ITokenAuthenticator? Tokens { get; }

    /// <summary>Whether a request for the path needs no credentials.</summary>
    public bool AllowsAnonymous(PathString path) => _first?.Anonymous switch
    {
        null => _options.AnonymousAuth && AnonymousFallback.IsOpenByDefault(path),
        { Enabled: false } => false,
        { Conditions: var conditions } => conditions.Length == 0 || conditions.Any(c => c.Path == path.Value),
    };

    private JwtIssuer[] Build(AuthenticationConfiguration file)
    {
        file.Expect(nameof(AuthenticationConfiguration), "apiserver.config.k8s.io/v1", "apiserver.config.k8s.io/v1beta1");
        if (file.Anonymous is { } anonymous)
        {
            Require(_options.AnonymousAuth, "anonymous", "--anonymous-auth flag cannot be set when anonymous field is configured");
            Require(anonymous.Enabled || anonymous.Conditions.Length == 0, "anonymous.conditions",
                "enabled should be set to true when conditions are defined");
        }
        Require(_first is null || _first.Anonymous?.ToString() == file.Anonymous?.ToString(), "anonymous",
            "changing it requires a restart");
        Require(file.Jwt.Length <= 64, "jwt", "must have at most 64 items");
        RequireUnique(file.Jwt.Select(j => j.Issuer.Url), "jwt.issuer.url");
        _issuers = [.. file.Jwt.Select((j, i) => Issuer(j, $"jwt[{i}]", JwtIssuer.Algorithms))];
        _first ??= file;
        return _issuers;
    }

    private JwtIssuer Issuer(JwtConfiguration settings, string field, string[] algorithms)
    {
        Require(!_options.ServiceAccountIssuers.Contains(settings.Issuer.Url), $"{field}.issuer.url",
            "URL must not overlap with --service-account-issuer");
        return new JwtIssuer(settings, field, algorithms, _issuers, _instruments.Time);
    }
}

internal sealed record AuthenticationConfiguration : ConfigurationDocument
{
    public JwtConfiguration[] Jwt { get => field ?? []; init; }

    public AnonymousConfiguration? Anonymous { get; init; }
}

internal sealed record AnonymousConfiguration
{
    public bool Enabled { get; init; }

    public AnonymousCondition[] Conditions { get => field ?? []; init; }

    public override string ToString() => $"{Enabled}: {string.Join<AnonymousCondition>(", ", Conditions)}";
}

internal sealed record AnonymousCondition(string Path = "");

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(AuthenticationConfiguration))]
internal sealed partial class AuthenticationJson : JsonSerializerContext;
