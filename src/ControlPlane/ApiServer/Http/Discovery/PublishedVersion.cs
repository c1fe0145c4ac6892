using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.ControlPlane.ApiServer.Http.Discovery;

/// <summary>A version of a group as clients find it in discovery.</summary>
/// <param name="Problem">Why it cannot be used now; null if it can.</param>
public sealed record PublishedVersion(string Group, string Version, int GroupPriority, int VersionPriority,
    IReadOnlyList<ResourceType> Resources, string? Problem)
{
    /// <summary>All versions in the order of discovery: by the priority of the group, then of the version. An aggregated API takes the
    /// place of custom resources of the same group and version.</summary>
    public static IReadOnlyList<PublishedVersion> All(IReadOnlyList<ResourceType> resources, IReadOnlyList<AggregatedApi> aggregated)
    {
        IEnumerable<PublishedVersion> own = resources.GroupBy(r => (r.Group, r.Version))
            .Select(v => Own(v.Key.Group, v.Key.Version, [.. v]));
        return [.. aggregated.Select(Of).Concat(own).DistinctBy(v => (v.Group, v.Version))
            .GroupBy(v => v.Group)
            .OrderByDescending(g => g.Max(v => v.GroupPriority))
            .ThenBy(g => g.Key, StringComparer.Ordinal)
            .SelectMany(g => g.OrderByDescending(v => v.VersionPriority).ThenBy(v => v.Version, ApiVersionOrder.Comparer))];
    }

    private static PublishedVersion Own(string group, string version, IReadOnlyList<ResourceType> resources)
    {
        (int groupPriority, int versionPriority) = ApiPriorities.Of(group, version);
        return new PublishedVersion(group, version, groupPriority, versionPriority, resources, null);
    }

    private static PublishedVersion Of(AggregatedApi api) => new(api.Group, api.Version, api.Spec.GroupPriorityMinimum,
        api.Spec.VersionPriority, api.Resources,
        api.Availability.IsAvailable ? null : $"{api.Name} is not available: {api.Availability.Message}");
}
