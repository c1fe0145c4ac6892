using MiniKube.ControlPlane.ApiServer.Resources;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>The priorities of the groups that this server serves itself. They order discovery, and so decide which resource a client means
/// by a name that several groups have.</summary>
internal static class ApiPriorities
{
    private const int First = 18_000;
    private const int Unlisted = 15_000;
    private const int Stable = 15;
    private const int Added = 1;

    /// <summary>The priorities that Kubernetes uses. A built-in group that is not listed comes after these.</summary>
    private static readonly Dictionary<string, int> Groups = new(StringComparer.Ordinal)
    {
        [""] = First,
        ["apiregistration.k8s.io"] = First,
        ["apps"] = 17_800,
        ["events.k8s.io"] = 17_750,
        ["authentication.k8s.io"] = 17_700,
        ["authorization.k8s.io"] = 17_600,
        ["autoscaling"] = 17_500,
        ["batch"] = 17_400,
        ["certificates.k8s.io"] = 17_300,
        ["networking.k8s.io"] = 17_200,
        ["policy"] = 17_100,
        ["rbac.authorization.k8s.io"] = 17_000,
        ["storage.k8s.io"] = 16_800,
        ["apiextensions.k8s.io"] = 16_700,
        ["admissionregistration.k8s.io"] = 16_700,
        ["scheduling.k8s.io"] = 16_600,
        ["coordination.k8s.io"] = 16_500,
        ["node.k8s.io"] = 16_300,
        ["discovery.k8s.io"] = 16_200,
        ["resource.k8s.io"] = 16_200,
        ["flowcontrol.apiserver.k8s.io"] = 16_100,
        ["storagemigration.k8s.io"] = 15_800,
    };

    private static readonly ILookup<string, string> Versions = ResourceTable.All.ToLookup(r => r.Group, r => r.Version);

    /// <summary>Custom resources come after all built-in groups.</summary>
    public static (int Group, int Version) Custom { get; } = (1000, 100);

    /// <summary>A version that a definition adds to a built-in group comes after the built-in ones: clients would prefer it otherwise.
    /// </summary>
    public static (int Group, int Version) Of(string group, string version) => (group, version) switch
    {
        ("", _) => (First, 1),
        ("autoscaling", "v2") => (Groups[group], 2 * Stable),
        _ when !Versions.Contains(group) => Custom,
        _ => (Groups.GetValueOrDefault(group, Unlisted), Versions[group].Contains(version) ? Stable : Added),
    };
}
