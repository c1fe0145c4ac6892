using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Certificates;
using MiniKube.ControlPlane.ApiServer.Admission.Nodes;
using MiniKube.ControlPlane.ApiServer.Admission.PodSecurity;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>The admission plugins, in the order in which they run. A plugin is one file and one line here.</summary>
public static class AdmissionServices
{
    private static readonly (string Name, Func<IServiceProvider, IAdmissionPlugin> Make)[] Plugins =
    [
        (NamespaceLifecycle.PluginName, _ => new NamespaceLifecycle()),
        (LimitRanger.PluginName, s => new LimitRanger(s.GetRequiredService<IObjectReader>())),
        (ServiceAccountPlugin.PluginName, s => new ServiceAccountPlugin(s.GetRequiredService<TimeProvider>())),
        (NodeRestriction.PluginName, s => new NodeRestriction(s.GetRequiredService<IAuthorizer>())),
        (TaintNodesByCondition.PluginName, _ => new TaintNodesByCondition()),
        (PriorityPlugin.PluginName, _ => new PriorityPlugin()),
        (DefaultTolerationSeconds.PluginName, s => new DefaultTolerationSeconds(
            s.GetRequiredService<AdmissionOptions>().NotReadyTolerationSeconds,
            s.GetRequiredService<AdmissionOptions>().UnreachableTolerationSeconds)),
        (EventRateLimit.PluginName, s => EventRates(s.GetRequiredService<AdmissionConfiguration>(), s.GetRequiredService<TimeProvider>())),
        (RuntimeClassPlugin.PluginName, _ => new RuntimeClassPlugin()),
        (PodTopologyLabels.PluginName, _ => new PodTopologyLabels()),
        (DefaultStorageClass.PluginName, _ => new DefaultStorageClass()),
        (StorageObjectInUseProtection.PluginName, _ => new StorageObjectInUseProtection()),
        (OwnerPermissions.PluginName,
            s => new OwnerPermissions(s.GetRequiredService<IAuthorizer>(), s.GetRequiredService<ServedResources>().FindKindAsync)),
        (PersistentVolumeClaimResize.PluginName, _ => new PersistentVolumeClaimResize()),
        (PodSecurityPlugin.PluginName, s => new PodSecurityPlugin(
            s.GetRequiredService<AdmissionConfiguration>().PodSecurity, s.GetRequiredService<TimeProvider>(),
            s.GetRequiredService<ILoggerFactory>().CreateLogger("admission"))),
        (RbacEscalation.PluginName,
            s => new RbacEscalation(s.GetRequiredService<RbacAuthorizer>(), s.GetRequiredService<IAuthorizer>())),
        (PolicyParamAccess.PluginName, s => new PolicyParamAccess(
            s.GetRequiredService<IObjectReader>(), s.GetRequiredService<IAuthorizer>(),
            () => s.GetRequiredService<ServedResources>().Current)),
        (ClaimStatusAccess.PluginName, s => new ClaimStatusAccess(s.GetRequiredService<IAuthorizer>())),
        (CertificateApproval.PluginName, s => new CertificateApproval(s.GetRequiredService<IAuthorizer>())),
        (CertificateSigning.PluginName, s => new CertificateSigning(s.GetRequiredService<IAuthorizer>())),
        (ClusterTrustBundleAttest.PluginName, s => new ClusterTrustBundleAttest(s.GetRequiredService<IAuthorizer>())),
        (PodCertificateSigning.PluginName, s => new PodCertificateSigning(s.GetRequiredService<IAuthorizer>())),
        (CertificateSubjectRestriction.PluginName, _ => new CertificateSubjectRestriction()),
        (DefaultIngressClass.PluginName, _ => new DefaultIngressClass()),
        (ServiceExternalIPs.PluginName, s => new ServiceExternalIPs(s.GetRequiredService<IAuthorizer>())),
        (NodeDeclaredFeatureValidator.PluginName, _ => new NodeDeclaredFeatureValidator()),
        (PodResizeValidator.PluginName, _ => new PodResizeValidator()),
        (MutatingPolicies.PluginName, s => new MutatingPolicies(
            s.GetRequiredService<IObjectReader>(), s.GetRequiredService<IAuthorizer>(),
            s.GetRequiredService<ServedResources>())
        {
            Manifests = ManifestServices.Of(s, MutatingPolicies.PluginName, "mutatingadmissionpolicies", "mutatingadmissionpolicybindings"),
        }),
        (MutatingWebhooks.PluginName, s => new MutatingWebhooks(
            s.GetRequiredService<IObjectReader>(), s.GetRequiredService<IAuthorizer>(),
            () => s.GetRequiredService<ServedResources>().Current, Clients(s, settings => settings.Mutating),
            s.GetRequiredService<TimeProvider>(), s.GetRequiredService<ILoggerFactory>().CreateLogger("admission"))
        {
            Manifests = ManifestServices.Of(s, MutatingWebhooks.PluginName, "mutatingwebhookconfigurations"),
        }),
        (ProtectedFields.PluginName, s => new ProtectedFields(
            s.GetRequiredService<ILoggerFactory>().CreateLogger("admission"), s.GetRequiredService<TimeProvider>())),
        (ValidatingPolicies.PluginName, s => new ValidatingPolicies(
            s.GetRequiredService<IObjectReader>(), s.GetRequiredService<IAuthorizer>(),
            s.GetRequiredService<ServedResources>())
        {
            Manifests = ManifestServices.Of(
                s, ValidatingPolicies.PluginName, "validatingadmissionpolicies", "validatingadmissionpolicybindings"),
        }),
        (ValidatingWebhooks.PluginName, s => new ValidatingWebhooks(
            s.GetRequiredService<IObjectReader>(), s.GetRequiredService<IAuthorizer>(),
            () => s.GetRequiredService<ServedResources>().Current, Clients(s, settings => settings.Validating),
            s.GetRequiredService<ILoggerFactory>().CreateLogger("admission"))
        {
            Manifests = ManifestServices.Of(s, ValidatingWebhooks.PluginName, "validatingwebhookconfigurations"),
        }),
        (ResourceQuotaPlugin.PluginName, s => new ResourceQuotaPlugin(s.GetRequiredService<IObjectReader>())
        {
            LimitedResources = s.GetRequiredService<AdmissionConfiguration>().LimitedResources,
        }),
    ];

    /// <summary>The plugins for tenants. Without <c>--multi-tenant</c>, they run only if they are enabled by name.</summary>
    private static readonly string[] OwnPlugins = [ServiceExternalIPs.PluginName, ProtectedFields.PluginName];

    /// <summary>Plugins of Kubernetes that would have nothing to do here, so they may be enabled or disabled.</summary>
    private static readonly string[] IdlePlugins =
        ["AlwaysAdmit", "JobValidation", "PodGroupProtection", "PodGroupWorkloadExists"];

    /// <summary>Plugins of Kubernetes that this server lacks, so they may only be disabled.</summary>
    private static readonly string[] MissingPlugins =
    [
        "AlwaysDeny", "AlwaysPullImages", "DenyServiceExternalIPs", "ExtendedResourceToleration", "ImagePolicyWebhook",
        "LimitPodHardAntiAffinityTopology", "NamespaceAutoProvision", "NamespaceExists", "PodNodeSelector", "PodTolerationRestriction",
    ];

    /// <summary>Registers every enabled plugin as <see cref="IMutatingAdmission"/>, <see cref="IValidatingAdmission"/> or both.</summary>
    /// <exception cref="ConfigurationException">There is no plugin of that name.</exception>
    public static IServiceCollection AddAdmission(this IServiceCollection services, AdmissionOptions options, bool hasGuards = true,
        bool hasTenants = true)
    {
        foreach (var (flag, names) in new[] { ("enable", options.Enabled), ("disable", options.Disabled) })
        {
            if (names.Except(IdlePlugins).Except(MissingPlugins).FirstOrDefault(name => !Plugins.Any(p => p.Name == name)) is { } unknown)
                throw new ConfigurationException($"{flag}-admission-plugins plugin \"{unknown}\" is unknown");
        }

        if (options.Enabled.Except(options.Disabled).Intersect(MissingPlugins).FirstOrDefault() is { } missing)
            throw new ConfigurationException($"enable-admission-plugins plugin \"{missing}\" is not supported");

        services.AddSingleton(options);
        services.AddSingleton(s => AdmissionConfiguration.Load(options.ConfigFile, s.GetRequiredService<TimeProvider>()));
        foreach (var (name, make) in Plugins.Where(p => p.Name == PodCertificateSigning.PluginName || !options.Disabled.Contains(p.Name)))
        {
            if (name is OwnerPermissions.PluginName or EventRateLimit.PluginName && !options.Enabled.Contains(name)) continue;
            if (!hasTenants && OwnPlugins.Contains(name) && !options.Enabled.Contains(name)) continue;
            services.AddSingleton(s => hasGuards ? Protect(make(s), s) : make(s));
        }

        services.AddSingleton<IReadOnlyList<IMutatingAdmission>>(s =>
        {
            // Unlike Kubernetes, which refuses to start, the server treats a plugin in both lists as disabled.
            foreach (var name in options.Enabled.Intersect(options.Disabled))
                AdmissionLog.EnabledAndDisabled(s.GetRequiredService<ILoggerFactory>().CreateLogger("admission"), name);
            return [.. s.GetServices<IAdmissionPlugin>().OfType<IMutatingAdmission>()];
        });
        services.AddSingleton<IReadOnlyList<IValidatingAdmission>>(
            s => [.. s.GetServices<IAdmissionPlugin>().OfType<IValidatingAdmission>()]);
        return services;
    }

    internal static EventRateLimit EventRates(AdmissionConfiguration configuration, TimeProvider time) => new(configuration.EventLimits,
        limit => new KeyedRate<string>(null, limit.Burst, TimeSpan.FromSeconds(1) / limit.Qps, time).TryTake);

    /// <summary>Adds the rules that MiniKube has beyond those of a plugin of Kubernetes.</summary>
    private static IAdmissionPlugin Protect(IAdmissionPlugin plugin, IServiceProvider services)
    {
        (plugin as MutatingWebhooks)?.IsHidden = HiddenWrites.Contains;
        (plugin as ValidatingWebhooks)?.IsHidden = HiddenWrites.Contains;
        return plugin switch
        {
            NodeRestriction restriction => new StolenNodes(restriction),
            RbacEscalation escalation => new MutatedGrants(escalation, services.GetRequiredService<RbacAuthorizer>()),
            _ => plugin,
        };
    }

    private static WebhookClients Clients(IServiceProvider services, Func<AdmissionConfiguration, WebhookCredentials> credentials) =>
        services.GetRequiredService<WebhookClients>().With(credentials(services.GetRequiredService<AdmissionConfiguration>()));
}
