using System.Text.Json.Serialization;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>Creates the authorizers that the flags or the file of <c>--authorization-config</c> name. They follow changes of the
/// file.</summary>
/// <param name="builtIn">Returns the authorizer of a mode other than Webhook.</param>
internal sealed class ConfiguredAuthorizers(AuthorizationOptions options, Func<string, IAuthorizer> builtIn, Instruments instruments)
{
    private const string FileFlag = "authorization-config";
    private const string WebhookFlag = "authorization-webhook-config-file";

    /// <exception cref="ConfigurationException">A flag or a file has a mistake.</exception>
    public IEnumerable<IAuthorizer> Create()
    {
        if (options.ConfigFile.Length > 0)
        {
            Require(options == new AuthorizationOptions { ConfigFile = options.ConfigFile, AlwaysAllowPaths = options.AlwaysAllowPaths },
                $"--{FileFlag}", "can not be specified when --authorization-mode or --authorization-webhook-* flags are defined");
            return [new Reloaded(new ReloadingConfiguration<AuthorizerChain>("authorization", options.ConfigFile,
                () => Load(FileFlag, options.ConfigFile, AuthorizationJson.Default.AuthorizationConfiguration, FromFile), instruments))];
        }
        Require(options.Modes.Contains(AuthorizationOptions.Webhook) == options.WebhookConfigFile.Length > 0, $"--{WebhookFlag}",
            "is required for the mode Webhook, and not allowed without it");
        return [.. options.Modes.Select(mode =>
            mode == AuthorizationOptions.Webhook ? FromFlags() : BuiltIn(mode, "--authorization-mode"))];
    }

    private IAuthorizer BuiltIn(string mode, string field)
    {
        RequireOneOf(mode, field, AuthorizationOptions.AlwaysAllow, AuthorizationOptions.AlwaysDeny, AuthorizationOptions.Node,
            AuthorizationOptions.Rbac, AuthorizationOptions.Webhook);
        return builtIn(mode);
    }

    private WebhookAuthorizer FromFlags()
    {
        RequireOneOf(options.WebhookVersion, "--authorization-webhook-version", "v1", "v1beta1");
        var settings = new WebhookSettings("default", options.WebhookVersion, TimeSpan.FromSeconds(30), options.WebhookAuthorizedTtl,
            options.WebhookUnauthorizedTtl);
        return new WebhookAuthorizer(WebhookKubeconfig.Load(WebhookFlag, options.WebhookConfigFile, instruments.Time), settings,
            instruments);
    }

    private AuthorizerChain FromFile(AuthorizationConfiguration file)
    {
        file.Expect(nameof(AuthorizationConfiguration), "apiserver.config.k8s.io/v1", "apiserver.config.k8s.io/v1beta1");
        Require(file.Authorizers.Length > 0, "authorizers", "Required value: at least one authorization mode must be defined");
        RequireUnique(file.Authorizers.Select(a => a.Name), "authorizers.name");
        RequireUnique(file.Authorizers.Select(a => a.Type).Where(type => type != AuthorizationOptions.Webhook), "authorizers.type");
        return new AuthorizerChain([.. file.Authorizers.Select((a, i) => FromFile(a, $"authorizers[{i}]"))]);
    }

    private IAuthorizer FromFile(AuthorizerConfiguration entry, string field)
    {
        Require(entry.Name.Length > 0, $"{field}.name", "Required value");
        Require(entry.Type == AuthorizationOptions.Webhook == entry.Webhook is not null, $"{field}.webhook",
            "is required for the type Webhook, and not allowed for others");
        return entry.Webhook is { } webhook ? Webhook(entry.Name, webhook, $"{field}.webhook") : BuiltIn(entry.Type, $"{field}.type");
    }

    private WebhookAuthorizer Webhook(string name, WebhookConfiguration w, string field)
    {
        RequireOneOf(w.SubjectAccessReviewVersion, $"{field}.subjectAccessReviewVersion", "v1", "v1beta1");
        RequireOneOf(w.FailurePolicy, $"{field}.failurePolicy", "NoOpinion", "Deny");
        RequireOneOf(w.ConnectionInfo?.Type ?? "", $"{field}.connectionInfo.type", "KubeConfigFile");
        Require(Path.IsPathRooted(w.ConnectionInfo!.KubeConfigFile), $"{field}.connectionInfo.kubeConfigFile", "must be an absolute path");
        MatchConditionConfiguration[] conditions = w.MatchConditions ?? [];
        Require(conditions.Length <= 64, $"{field}.matchConditions", "must have at most 64 items");
        if (conditions.Length + w.MatchConditionSubjectAccessReviewVersion.Length > 0)
            RequireOneOf(w.MatchConditionSubjectAccessReviewVersion, $"{field}.matchConditionSubjectAccessReviewVersion", "v1");
        TimeSpan timeout = Duration(w.Timeout, $"{field}.timeout");
        Require(timeout <= TimeSpan.FromSeconds(30), $"{field}.timeout", "must be <= 30s");
        var settings = new WebhookSettings(name, w.SubjectAccessReviewVersion, timeout,
            w.CacheAuthorizedRequests ? Duration(w.AuthorizedTTL, $"{field}.authorizedTTL") : TimeSpan.Zero,
            w.CacheUnauthorizedRequests ? Duration(w.UnauthorizedTTL, $"{field}.unauthorizedTTL") : TimeSpan.Zero)
        {
            DeniesOnFailure = w.FailurePolicy == "Deny",
            Conditions =
                [.. conditions.Select((c, i) => ReviewDocument.Condition(c.Expression, $"{field}.matchConditions[{i}].expression"))],
        };
        return new WebhookAuthorizer(WebhookKubeconfig.Load(FileFlag, w.ConnectionInfo.KubeConfigFile, instruments.Time), settings,
            instruments);
    }

    private sealed class Reloaded(ReloadingConfiguration<AuthorizerChain> file) : IAuthorizer
    {
        public bool IsExternal => file.Current.IsExternal;

        public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
            file.Current.AuthorizeAsync(attributes, cancellationToken);
    }
}

internal sealed record AuthorizationConfiguration : ConfigurationDocument
{
    public AuthorizerConfiguration[] Authorizers { get => field ?? []; init; }
}

internal sealed record AuthorizerConfiguration(string Type = "", string Name = "", WebhookConfiguration? Webhook = null);

internal sealed record WebhookConfiguration(
    string AuthorizedTTL = "5m", bool CacheAuthorizedRequests = true, string UnauthorizedTTL = "30s", bool CacheUnauthorizedRequests = true,
    string Timeout = "", string SubjectAccessReviewVersion = "", string MatchConditionSubjectAccessReviewVersion = "",
    string FailurePolicy = "", ConnectionConfiguration? ConnectionInfo = null, MatchConditionConfiguration[]? MatchConditions = null);

internal sealed record ConnectionConfiguration(string Type = "", string KubeConfigFile = "");

internal sealed record MatchConditionConfiguration(string Expression = "");

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(AuthorizationConfiguration))]
internal sealed partial class AuthorizationJson : JsonSerializerContext;
