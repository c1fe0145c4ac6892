using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>What all machines of a cluster have in common.</summary>
/// <param name="Version">That of the control plane.</param>
/// <param name="StateFolder">The pods of the add-ons mount folders in it, so it is the same everywhere.</param>
public sealed record ClusterSettings(string Version, string StateFolder, string PodCidr, string ServiceCidr, string ProxyMode,
    string PodNetwork, IReadOnlyList<string> LoadBalancerPool, IReadOnlyList<string> TlsSans, IReadOnlyList<string>? RegistryMirrors,
    BackupSpec Backups)
{
    /// <inheritdoc cref="MachineSpec.ApiAddress"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ApiAddress { get; init; }

    /// <inheritdoc cref="ClusterSpec.Disabled"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Disabled { get; init; }

    /// <inheritdoc cref="MachineSpec.LoadBalancersOnNodes"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LoadBalancersOnNodes { get; init; }

    /// <inheritdoc cref="ClusterSpec.MultiTenant"/>
    public bool MultiTenant { get; init; }

    /// <inheritdoc cref="ClusterSpec.DualStack"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool DualStack { get; init; }

    public static ClusterSettings Of(ClusterSpec spec, ClusterPaths paths) => new(spec.Machine!.Version, paths.Root, spec.PodCidr,
        spec.ServiceCidr, spec.ProxyMode, spec.Machine.PodNetwork, spec.Machine.LoadBalancerPool, spec.Machine.TlsSans,
        spec.RegistryMirrors, spec.Machine.Backups)
    {
        ApiAddress = spec.Machine.ApiAddress,
        Disabled = spec.Disabled,
        DualStack = spec.DualStack,
        MultiTenant = spec.MultiTenant,
        LoadBalancersOnNodes = spec.Machine.LoadBalancersOnNodes,
    };

    /// <exception cref="JsonException">The text is not one of <see cref="ToJson"/>.</exception>
    public static ClusterSettings Parse(string json)
    {
        var settings = JsonSerializer.Deserialize(json, JoiningJson.Default.ClusterSettings)
            ?? throw new JsonException("it has no settings");
        return Tenancy.IsUnstated(json) ? settings with { MultiTenant = true } : settings;
    }

    public string ToJson() => JsonSerializer.Serialize(this, JoiningJson.Default.ClusterSettings);

    /// <summary>The spec of a machine, with these settings in place of its own.</summary>
    public ClusterSpec ApplyTo(ClusterSpec spec) => (spec with
    {
        PodCidr = PodCidr,
        ServiceCidr = ServiceCidr,
        DualStack = DualStack,
        ProxyMode = ProxyMode,
        RegistryMirrors = RegistryMirrors,
        Disabled = Disabled,
        MultiTenant = MultiTenant,
    }).On(spec.Machine! with
    {
        AddressV6 = spec.Machine.AddressV6 ?? (DualStack ? MachineNetwork.AddressV6Beside(spec.Machine.Address) : null),
        PodNetwork = PodNetwork,
        LoadBalancerPool = LoadBalancerPool,
        LoadBalancersOnNodes = LoadBalancersOnNodes,
        TlsSans = TlsSans,
        Backups = Backups,
        ApiAddress = ApiAddress,
    });

    /// <summary>Below 0 if the version is older than the cluster's, above 0 if it is newer. Patch releases count as the same.</summary>
    public int CompareVersion(string version) => Release(version).CompareTo(Release(Version));

    private static Version Release(string version) =>
        System.Version.TryParse(version.Split('-', '+')[0], out var parsed) ? new(parsed.Major, parsed.Minor) : new();
}

/// <summary>The ConfigMap <c>kube-system/mk-cluster</c>: the settings, and an item <c>control-plane.NAME</c> with the address of each
/// machine of the control plane. Unlike the endpoints of the Service <c>kubernetes</c>, it also has those that are switched off.</summary>
public sealed record ClusterRecord(ClusterSettings Settings, IReadOnlyList<ControlPlaneMachine> ControlPlane)
{
    public const string Namespace = "kube-system";
    public const string Name = "mk-cluster";

    private const string SettingsItem = "settings";
    private const string MachinePrefix = "control-plane.";

    /// <summary>Whether the certificate of an API server is valid for a name in lower case, or for an address.</summary>
    public bool IsServerName(string name) => Planning.PkiPlan.ApiNames.Concat(Settings.TlsSans).Concat(ControlPlane.Select(m => m.Name))
        .Any(taken => taken == name || (name.Split('.', 2) is [_, var domain] && taken == $"*.{domain}")) || name == Settings.ApiAddress;

    /// <exception cref="ClusterException">Somebody has damaged it.</exception>
    public static ClusterRecord Of(ConfigMap map)
    {
        var data = map.Data ?? new Dictionary<string, string>();
        List<ControlPlaneMachine> machines =
        [
            .. data.Where(item => item.Key.StartsWith(MachinePrefix, StringComparison.Ordinal)).OrderBy(i => i.Key, StringComparer.Ordinal)
                .Select(item => new ControlPlaneMachine(item.Key[MachinePrefix.Length..],
                    ClusterRanges.ParseHost($"ConfigMap {Namespace}/{Name}", item.Value).ToString())),
        ];
        try
        {
            return new ClusterRecord(ClusterSettings.Parse(data.GetValueOrDefault(SettingsItem, "null")), machines);
        }
        catch (JsonException e)
        {
            throw new ClusterException($"the ConfigMap {Namespace}/{Name} is damaged ({e.Message}); "
                + "delete it, and run `mk up` on each machine of the control plane");
        }
    }

    /// <returns>Null if the cluster has none.</returns>
    public static async Task<ClusterRecord?> FindAsync(KubeClient client, CancellationToken cancellationToken) =>
        await client.Resource<ConfigMap>().FindAsync(Namespace, Name, cancellationToken).ConfigureAwait(false) is { } map ? Of(map) : null;

    /// <summary>Enters a machine of the control plane. The ConfigMap is created with its settings if there is none.</summary>
    public static async Task EnterAsync(KubeClient admin, ClusterSpec spec, ClusterPaths paths, CancellationToken cancellationToken)
    {
        var (item, address) = (MachinePrefix + spec.Machine!.Name, spec.Machine.Address);
        try
        {
            await PatchAsync(admin, item, address, cancellationToken).ConfigureAwait(false);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            var data = ControlPlaneList.Load(paths).Machines.ToDictionary(m => MachinePrefix + m.Name, m => m.Address);
            (data[item], data[SettingsItem]) = (address, ClusterSettings.Of(spec, paths).ToJson());
            var map = await admin.CreateOrGetAsync(new ConfigMap
            {
                ApiVersion = "v1",
                Kind = "ConfigMap",
                Metadata = new ObjectMeta { Name = Name, Namespace = Namespace },
                Data = data,
            }, cancellationToken).ConfigureAwait(false);

            // Another machine may have created it first.
            if (map.Data?.GetValueOrDefault(item) != address)
                await PatchAsync(admin, item, address, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Does nothing if the machine is not in the control plane.</summary>
    public static Task RemoveAsync(KubeClient admin, string machine, CancellationToken cancellationToken) =>
        PatchAsync(admin, MachinePrefix + machine, null, cancellationToken);

    public static Task PublishAsync(KubeClient admin, ClusterSettings settings, CancellationToken cancellationToken) =>
        PatchAsync(admin, SettingsItem, settings.ToJson(), cancellationToken);

    private static Task<ConfigMap> PatchAsync(KubeClient admin, string item, string? value, CancellationToken cancellationToken) =>
        admin.Resource<ConfigMap>().PatchAsync(Namespace, Name, PatchKind.Merge,
            new JsonObject { ["data"] = new JsonObject { [item] = value } }, null, cancellationToken);
}
