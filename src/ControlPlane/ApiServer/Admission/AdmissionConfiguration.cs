using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MiniKube.ControlPlane.ApiServer.Admission.PodSecurity;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Options;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>The settings of admission plugins: the policy of PodSecurity, the credentials that are sent to webhooks, what needs a
/// quota, and the rates of events.</summary>
public sealed record AdmissionConfiguration(
    PodSecurityConfiguration PodSecurity, WebhookCredentials Mutating, WebhookCredentials Validating, LimitedResource[] LimitedResources)
{
    private const string Flag = "admission-control-config-file";
    private const string Version = "apiserver.config.k8s.io/v1";

    private static readonly AdmissionConfiguration Default = new(new(), WebhookCredentials.None, WebhookCredentials.None, []);

    internal IReadOnlyList<EventLimit> EventLimits { get; init; } = [];

    /// <summary>The <c>staticManifestsDir</c> of each plugin that has one.</summary>
    internal ImmutableDictionary<string, string> ManifestFolders { get; init; } = [];

    /// <param name="path">Empty for the defaults.</param>
    /// <exception cref="ConfigurationException">The file cannot be read, or contains a setting that would have no effect.</exception>
    public static AdmissionConfiguration Load(string path, TimeProvider time) => path.Length == 0 ? Default
        : ConfigurationFile.Load(Flag, path, AdmissionJson.Default.Document, file =>
        {
            file.Expect(nameof(AdmissionConfiguration), Version, "apiserver.k8s.io/v1alpha1");
            RequireUnique(file.Plugins.Select(plugin => plugin.Name), "plugins");
            string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
            return file.Plugins.Aggregate(Default, (all, plugin) => plugin.Name switch
            {
                PodSecurityPlugin.PluginName => all with { PodSecurity = PodSecurityOf(plugin, folder) },
                MutatingWebhooks.PluginName or ValidatingWebhooks.PluginName => all.WithWebhooks(plugin, folder, time),
                MutatingPolicies.PluginName or ValidatingPolicies.PluginName => all.WithPolicies(plugin, folder),
                ResourceQuotaPlugin.PluginName => all with { LimitedResources = LimitedResourcesOf(plugin, folder) },
                EventRateLimit.PluginName =>
                    all with { EventLimits = plugin.Read(folder, AdmissionJson.Default.EventRateSettings)?.Validated() ?? [] },
                _ => throw new ConfigurationException($"plugin \"{plugin.Name}\" is unknown or takes no configuration"),
            });
        });

    private static PodSecurityConfiguration PodSecurityOf(Plugin plugin, string folder)
    {
        PodSecurityConfiguration settings = plugin.Read(folder, AdmissionJson.Default.PodSecurityConfiguration) ?? new();
        const string Group = PodSecurityConfiguration.ApiGroup;
        bool isKnown = settings.ApiVersion is $"{Group}/v1" or $"{Group}/v1beta1" or $"{Group}/v1alpha1"; // they have the same fields
        Require(isKnown && settings.Kind == nameof(PodSecurityConfiguration), plugin.Name,
            $"expected PodSecurityConfiguration of {PodSecurityConfiguration.ApiGroup}/v1, got {settings.Kind} of {settings.ApiVersion}");
        _ = settings.Policy; // validates the defaults
        return settings;
    }

    private AdmissionConfiguration WithWebhooks(Plugin plugin, string folder, TimeProvider time)
    {
        if (plugin.Read(folder, AdmissionJson.Default.WebhookSettings) is not { } settings)
            return this;
        settings.Expect("WebhookAdmissionConfiguration", Version);
        AdmissionConfiguration all = WithManifests(plugin, settings.StaticManifestsDir);
        if (settings.KubeConfigFile.Length == 0)
            return all;
        Require(Path.IsPathRooted(settings.KubeConfigFile), "kubeConfigFile", "must be an absolute file path");
        WebhookCredentials credentials = WebhookKubeconfig.LoadCredentials(settings.KubeConfigFile, time);
        return plugin.Name == MutatingWebhooks.PluginName ? all with { Mutating = credentials } : all with { Validating = credentials };
    }

    private AdmissionConfiguration WithPolicies(Plugin plugin, string folder)
    {
        if (plugin.Read(folder, AdmissionJson.Default.PolicySettings) is not { } settings)
            return this;
        settings.Expect($"{plugin.Name}Configuration", Version);
        return WithManifests(plugin, settings.StaticManifestsDir);
    }

    private AdmissionConfiguration WithManifests(Plugin plugin, string manifestFolder)
    {
        if (manifestFolder.Length == 0)
            return this;
        Require(Path.IsPathRooted(manifestFolder), "staticManifestsDir", "must be an absolute file path");
        return this with { ManifestFolders = ManifestFolders.Add(plugin.Name, manifestFolder) };
    }

    private static LimitedResource[] LimitedResourcesOf(Plugin plugin, string folder)
    {
        if (plugin.Read(folder, AdmissionJson.Default.QuotaSettings) is not { } settings)
            return [];
        settings.Expect("ResourceQuotaConfiguration", Version);
        foreach (var (i, limited) in settings.LimitedResources.Index())
        {
            Require(limited?.Resource.Length > 0, $"limitedResources[{i}].resource", "Required value");
            foreach (var (j, scope) in limited.MatchScopes.Index())
            {
                string field = $"limitedResources[{i}].matchScopes[{j}]";
                RequireOneOf(scope?.ScopeName ?? "", $"{field}.scopeName", [.. QuotaScopes.Names]);
                if (scope!.ScopeName is "PriorityClass" or "VolumeAttributesClass")
                    RequireOneOf(scope.Operator, $"{field}.operator", "DoesNotExist", "Exists", "In", "NotIn");
                else if (scope.Operator.Length > 0)
                    RequireOneOf(scope.Operator, $"{field}.operator", "Exists");
            }
        }
        return settings.LimitedResources;
    }

    internal sealed record Document : ConfigurationDocument
    {
        public Plugin[] Plugins { get => field ?? []; init; }
    }

    internal sealed record QuotaSettings : ConfigurationDocument
    {
        public LimitedResource[] LimitedResources { get => field ?? []; init; }
    }

    internal sealed record WebhookSettings(string KubeConfigFile = "", string StaticManifestsDir = "") : ConfigurationDocument;

    internal sealed record PolicySettings(string StaticManifestsDir = "") : ConfigurationDocument;

    /// <summary>The settings of one plugin, inline or in a separate file.</summary>
    internal sealed record Plugin(string Name = "", string Path = "", JsonNode? Configuration = null)
    {
        public T? Read<T>(string folder, JsonTypeInfo<T> type)
            where T : class =>
            Configuration is not null ? Parse(Encoding.UTF8.GetBytes(Configuration.ToJsonString()), type)
            : Path.Length > 0 ? Parse(File.ReadAllBytes(System.IO.Path.Combine(folder, Path)), type)
            : null;
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(AdmissionConfiguration.Document))]
[JsonSerializable(typeof(AdmissionConfiguration.WebhookSettings))]
[JsonSerializable(typeof(AdmissionConfiguration.PolicySettings))]
[JsonSerializable(typeof(AdmissionConfiguration.QuotaSettings))]
[JsonSerializable(typeof(EventRateSettings))]
[JsonSerializable(typeof(PodSecurityConfiguration))]
internal sealed partial class AdmissionJson : JsonSerializerContext;
