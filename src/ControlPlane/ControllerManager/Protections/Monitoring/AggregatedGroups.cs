using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;

/// <summary>The groups of aggregated API servers. Neither the store nor quotas limit their objects. Safe for concurrent use.</summary>
internal sealed class AggregatedGroups(TimeProvider time, ILogger log) : IMonitorGuard
{
    /// <summary>Each resource needs a buffer and one of the controller's limited watches.</summary>
    public const int MaxResources = 50;

    private static readonly Limit Resources = new("collected-resources-per-group", MaxResources, "resources")
    {
        IsForTenants = true,
        Rule = "The resources of one aggregated API group that the garbage collector watches. Objects of others are not collected.",
        InKubernetes = "No limit.",
    };

    private readonly ConcurrentDictionary<string, GroupLimits> _limits = new(StringComparer.Ordinal);

    public ICollection<string> Names => _limits.Keys;

    /// <summary>An aggregated server can add a resource without a change of its APIService. Kubernetes always looks every 30 seconds.
    /// </summary>
    public TimeSpan DiscoveryPeriod => Names.All(ResourceMonitors.IsMetrics) ? TimeSpan.FromMinutes(5) : TimeSpan.FromSeconds(30);

    /// <summary>Null for a group whose objects are in the store.</summary>
    public IMetadataLimits? LimitsOf(string group) => _limits.GetValueOrDefault(group);

    /// <summary>Call it after reading discovery, so that it knows every aggregated group that was discovered.</summary>
    public async Task RefreshAsync(KubeClient client, CancellationToken cancellationToken)
    {
        var services = await client.Resource<APIService>().ListAsync(null, null, cancellationToken);
        var groups = services.Items.Where(s => s.Spec?.Service is not null).Select(s => s.Spec!.Group ?? "").ToHashSet();
        foreach (var group in _limits.Keys.Except(groups)) _limits.TryRemove(group, out _);
        foreach (var group in groups) _limits.TryAdd(group, new GroupLimits(new MetadataBudget(), new MetadataBudget(), time, log));
    }

    public IEnumerable<ResourceType> Monitorable(IGrouping<string, ResourceType> group)
    {
        if (LimitsOf(group.Key) is null || group.Count() <= MaxResources) return group;
        log.TooManyResources(Resources.Refuse($"watching only the first {MaxResources} resources of the aggregated API group {group.Key}"));
        return group.Take(MaxResources);
    }
}
