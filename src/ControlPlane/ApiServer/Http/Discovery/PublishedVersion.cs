using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.ControlPlane.ApiServer.Http.Discovery;

/// <summary>A version of a group as clients find it in discovery.</summary>
/// <param name="Problem">Why it cannot be used now; null if it can.</param>
public sealed record PublishedVersion(string Group, string Version, int GroupPriority, int VersionPriority,
    IReadOnlyList<ResourceType> Resources, string? Problem)
{
    /// <summary>Stands for the unknown versions of a CustomResourceDefinition that cannot be decrypted.</summary>
    private const string UnknownVersion = "unreadable";

    /// <summary>Placeholders for APIs whose resources are unknown. They are published as failed, because the namespace controller and the
    /// garbage collector would otherwise conclude that there are no such objects.</summary>
    /// <param name="definitions">The groups of CustomResourceDefinitions.</param>
    /// <param name="services">The names of APIServices, which are <c>VERSION.GROUP</c>.</param>
    public static IEnumerable<PublishedVersion> Unreadable(IEnumerable<string> definitions, IEnumerable<string> services)
    {
        foreach (string group in definitions)
        {
            yield return new(group, UnknownVersion, 0, 0, [], $"a CustomResourceDefinition of the group {group} cannot be decrypted");
        }

        foreach (string name in services)
        {
            string[] parts = name.Split('.', 2);
            yield return new(parts[^1], parts[0], 0, 0, [], $"the APIService {name} cannot be decrypted");
        }
    }

    /// <summary>All versions in the order of discovery: by the priority of the group, then of the version. An aggregated API takes the
    /// place of custom resources of the same group and version, and both take that of an unreadable API.</summary>
    public static IReadOnlyList<PublishedVersion> All(IReadOnlyList<ResourceType> resources, IReadOnlyList<AggregatedApi> aggregated,
        IEnumerable<PublishedVersion>? unreadable = null)
    {
        IEnumerable<PublishedVersion> own = resources.GroupBy(r => (r.Group, r.Version))
            .Select(v => Own(v.Key.Group, v.Key.Version, [.. v]));
        return [.. aggregated.Select(Of).Concat(own).Concat(unreadable ?? []).DistinctBy(v => (v.Group, v.Version))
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
