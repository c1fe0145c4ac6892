using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Authorization.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>Registers authentication, authorization and admission from the flags. Requires <see cref="IObjectReader"/>,
/// <see cref="IObjectWriter"/>, <see cref="Instruments"/> and
/// <see cref="TimeProvider"/> in the container; provides <see cref="IAuthenticator"/>, <see cref="ITokenAuthenticator"/>,
/// <see cref="TokenIssuer"/> (with a signing key), <see cref="Impersonation"/>, <see cref="IAuthorizer"/>, <see cref="RbacAuthorizer"/> and
/// the <see cref="IStartupTask"/>s.</summary>
public static class SecurityServices
{
    /// <exception cref="IOException">A key, certificate or token file cannot be read.</exception>
    public static IServiceCollection AddSecurity(this IServiceCollection services, AuthenticationOptions authentication,
        AuthorizationOptions authorization)
    {
        services.AddSingleton(authentication);
        services.AddSingleton(authorization);
        services.AddSingleton<AuthenticationFile>();
        services.AddSingleton<ITokenAuthenticator>(s => TokenAuthenticators(s, authentication));
        services.AddSingleton(s => Authenticators(s, authentication));
        if (authentication.ServiceAccountSigningKeyFile.Length > 0 && authentication.ServiceAccountIssuers.Length > 0)
        {
            var key = TokenKey.PrivateFromFile(authentication.ServiceAccountSigningKeyFile);
            services.AddSingleton(
                s => new TokenIssuer(key, authentication.ServiceAccountIssuers[0], authentication.Audiences,
                    authentication.MaxTokenExpiration, s.GetRequiredService<TimeProvider>())
                {
                    ExtendsPodTokens = authentication.ExtendTokenExpiration,
                });
        }

        services.AddSingleton<RbacAuthorizer>();
        services.AddSingleton<NodeAuthorizer>();
        services.AddSingleton<IAuthorizer>(s => Authorizers(s, authorization));
        services.AddSingleton(s => new Impersonation(s.GetRequiredService<IAuthorizer>())
        {
            HasConstraints = Features(s).IsEnabled(Gates.ConstrainedImpersonation),
        });
        services.AddSingleton<IStartupTask, SystemNamespaces>();
        services.AddSingleton<IStartupTask, RbacBootstrap>();
        services.AddSingleton<IStartupTask, SystemPriorityClasses>();
        services.AddSingleton<IStartupTask, FlowBootstrap>();
        services.AddSingleton<IStartupTask, AuthenticationConfigMap>();
        services.AddSingleton<IStartupTask, LegacyTokenTracking>();
        return services;
    }

    private static FeatureSet Features(IServiceProvider services) => services.GetService<FeatureSet>() ?? FeatureSet.Default;

    private static IAuthenticator Authenticators(IServiceProvider services, AuthenticationOptions options)
    {
        var time = services.GetRequiredService<TimeProvider>();
        var chain = new List<IAuthenticator>();
        if (options.RequestHeader.ClientCaFile.Length > 0)
        {
            var proxies = new ReloadingTrust(options.RequestHeader.ClientCaFile, time);
            chain.Add(new RequestHeaderAuthenticator(new ClientCertificateAuthenticator(() => proxies.Current, time),
                options.RequestHeader));
        }

        if (options.ClientCaFile.Length > 0)
        {
            var trust = new ReloadingTrust(options.ClientCaFile, time);
            var readsUid = Features(services).IsEnabled(Gates.AllowParsingUserUIDFromCertAuth);
            chain.Add(new ClientCertificateAuthenticator(() => trust.Current, time) { ReadsUid = readsUid });
        }

        chain.Add(new BearerTokenAuthenticator(services.GetRequiredService<ITokenAuthenticator>(), options.Audiences));
        return new AnonymousFallback(new AuthenticatorChain(chain), services.GetRequiredService<AuthenticationFile>().AllowsAnonymous);
    }

    private static TokenAuthenticatorChain TokenAuthenticators(IServiceProvider services, AuthenticationOptions options)
    {
        var time = services.GetRequiredService<TimeProvider>();
        var objects = services.GetRequiredService<IObjectReader>();
        var chain = new List<ITokenAuthenticator>();
        if (options.TokenAuthFile.Length > 0) chain.Add(new StaticTokens(File.ReadAllText(options.TokenAuthFile), options.Audiences));
        string[] keyFiles = options.ServiceAccountKeyFiles.Length > 0 ? options.ServiceAccountKeyFiles
            : options.ServiceAccountSigningKeyFile.Length > 0 ? [options.ServiceAccountSigningKeyFile] : [];
        if (keyFiles.SelectMany(TokenKey.FromFile).ToList() is { Count: > 0 } keys)
        {
            var log = services.GetRequiredService<ILoggerFactory>().CreateLogger("authentication");
            var use = new SecretTokenUse(objects, services.GetRequiredService<IObjectWriter>(), time, log);
            chain.Add(new ServiceAccountTokens(keys, options.ServiceAccountIssuers, objects, time) { Use = use });
            chain.Add(new SecretTokens(keys, options.Audiences, objects) { Use = use });
        }
        if (options.EnableBootstrapTokens) chain.Add(new BootstrapTokens(objects, options.Audiences, time));
        if (services.GetRequiredService<AuthenticationFile>().Tokens is { } issuers) chain.Add(issuers);
        if (options.WebhookConfigFile.Length > 0)
        {
            ConfigurationFile.RequireOneOf(options.WebhookVersion, "--authentication-token-webhook-version", "v1", "v1beta1");
            var server = WebhookKubeconfig.Load("authentication-token-webhook-config-file", options.WebhookConfigFile, time);
            chain.Add(new WebhookTokens(server, options, time));
        }

        return new TokenAuthenticatorChain(chain);
    }

    private static AuthorizerChain Authorizers(IServiceProvider services, AuthorizationOptions options)
    {
        IAuthorizer BuiltIn(string mode) => mode switch
        {
            AuthorizationOptions.Node => services.GetRequiredService<NodeAuthorizer>(),
            AuthorizationOptions.Rbac => services.GetRequiredService<RbacAuthorizer>(),
            AuthorizationOptions.AlwaysAllow => new FixedAuthorizer(AuthorizationDecision.Allow()),
            _ => new FixedAuthorizer(AuthorizationDecision.Deny("Everything is forbidden.")),
        };

        var configured = new ConfiguredAuthorizers(options, BuiltIn, services.GetRequiredService<Instruments>());
        return new AuthorizerChain([new MastersAuthorizer(), new OpenPathsAuthorizer(options.AlwaysAllowPaths), .. configured.Create()]);
    }
}
