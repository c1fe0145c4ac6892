using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>Gives an admission plugin the current contents of its <c>staticManifestsDir</c>.</summary>
internal static class ManifestServices
{
    /// <param name="resources">What the plugin's folder may hold.</param>
    /// <exception cref="ConfigurationException">The folder has a mistake. After a later mistake, the last good contents stay.</exception>
    public static Func<StaticManifests> Of(IServiceProvider services, string plugin, params string[] resources)
    {
        if (!services.GetRequiredService<AdmissionConfiguration>().ManifestFolders.TryGetValue(plugin, out var folder))
            return () => StaticManifests.None;

        ConfigurationFile.Require(services.GetRequiredService<FeatureSet>().IsEnabled(Gates.ManifestBasedAdmissionControlConfig),
            "staticManifestsDir", $"requires the {Gates.ManifestBasedAdmissionControlConfig} feature gate to be enabled");
        var manifests = new ReloadingConfiguration<StaticManifests>("manifest_admission", folder,
            () => StaticManifests.Load(folder, [.. resources.Select(resource => Context(services, resource))]),
            services.GetRequiredService<Instruments>());
        return () => manifests.Current;
    }

    private static RequestContext Context(IServiceProvider services, string resource)
    {
        var objects = services.GetRequiredService<IObjectReader>();
        return new RequestContext
        {
            User = UserInfo.ApiServer,
            Verb = "create",
            Resource = objects.Resource(WebhookConfigurations.Group, resource),
            Time = services.GetRequiredService<TimeProvider>(),
            Objects = objects,
            Writer = services.GetRequiredService<IObjectWriter>(),
            Services = services,
            IsStrict = false,
        };
    }
}
