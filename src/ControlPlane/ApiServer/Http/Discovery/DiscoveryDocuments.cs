using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Discovery;

/// <summary>What the server offers, as documents: the legacy form (a document per group and version) and the aggregated one
/// (apidiscovery.k8s.io/v2). Pure: rows of the catalogue in, JSON out.</summary>
public sealed class DiscoveryDocuments
{
    /// <summary>All groups are published in one document, and controllers read at most 16 MiB.</summary>
    private const int MaxAggregatedBytes = 12 * 1024 * 1024;

    private readonly IReadOnlyList<PublishedVersion> _versions;
    private readonly IReadOnlyList<IGrouping<string, PublishedVersion>> _groups;

    /// <param name="resources">What this server serves itself.</param>
    /// <param name="aggregated">What other servers serve.</param>
    public DiscoveryDocuments(IReadOnlyList<ResourceType> resources, params IReadOnlyList<AggregatedApi> aggregated)
        : this(PublishedVersion.All(resources, aggregated))
    {
    }

    /// <param name="versions">In the order of discovery.</param>
    public DiscoveryDocuments(IReadOnlyList<PublishedVersion> versions)
    {
        _versions = versions;
        _groups = [.. _versions.GroupBy(v => v.Group)];
    }

    /// <summary>The apiVersion in which a resource is stored, or null.</summary>
    public Func<ResourceType, string?> StorageVersionOf { get; init; } = static _ => null;

    /// <summary><c>/api</c>: the versions of the core group.</summary>
    public static JsonObject CoreVersions(string serverAddress) => new()
    {
        ["kind"] = "APIVersions",
        ["versions"] = new JsonArray("v1"),
        ["serverAddressByClientCIDRs"] = new JsonArray(new JsonObject { ["clientCIDR"] = "0.0.0.0/0", ["serverAddress"] = serverAddress }),
    };

    /// <summary><c>/apis</c>: the named groups.</summary>
    public JsonObject GroupList() => new()
    {
        ["kind"] = "APIGroupList",
        ["apiVersion"] = "v1",
        ["groups"] = new JsonArray([.. _groups.Where(g => g.Key.Length > 0).Select(g => Group(g, withKind: false))]),
    };

    /// <summary><c>/apis/GROUP</c>, or null where there is no such group.</summary>
    public JsonObject? Group(string name) =>
        name.Length > 0 && _groups.FirstOrDefault(g => g.Key == name) is { } group ? Group(group, withKind: true) : null;

    /// <summary><c>/api/v1</c> and <c>/apis/GROUP/VERSION</c>, or null where there is no such version.</summary>
    /// <exception cref="StatusException">503: the server of an aggregated API is not available.</exception>
    public JsonObject? ResourceList(string group, string version)
    {
        if (_versions.FirstOrDefault(v => v.Group == group && v.Version == version) is not { } published) return null;
        if (published.Problem is { } problem) throw ApiErrors.ServiceUnavailable(problem);
        var list = new JsonObject
        {
            ["kind"] = "APIResourceList",
            ["apiVersion"] = "v1",
            ["groupVersion"] = group.Length == 0 ? version : $"{group}/{version}",
            ["resources"] = new JsonArray([.. published.Resources.SelectMany(Legacies)]),
        };
        if (group.Length == 0) list.Remove("apiVersion"); // as in Kubernetes
        return list;
    }

    /// <summary>The aggregated form of <c>/api</c> (core) or <c>/apis</c> (all named groups).</summary>
    public JsonObject Aggregated(bool core) => new()
    {
        ["kind"] = "APIGroupDiscoveryList",
        ["apiVersion"] = "apidiscovery.k8s.io/v2",
        ["metadata"] = new JsonObject(),
        ["items"] = new JsonArray([.. WithinLimit([.. _versions.Where(v => v.Group.Length == 0 == core)])
            .GroupBy(v => v.Group).Select(AggregatedGroup)]),
    };

    /// <summary>If the versions are too large together, the largest that are not built in become stale, and lose their resources.</summary>
    private static PublishedVersion[] WithinLimit(PublishedVersion[] versions)
    {
        long[] sizes = [.. versions.Select(v => v.Resources.Sum(r => (long)Aggregated(r).ToJsonString().Length))];
        long excess = sizes.Sum() - MaxAggregatedBytes;
        foreach (var (i, version) in versions.Index().OrderByDescending(v => sizes[v.Index]))
        {
            if (excess <= 0 || BuiltInResources.All.Any(r => r.Group == version.Group && r.Version == version.Version)) continue;
            versions[i] = version with { Resources = [], Problem = "too large" };
            excess -= sizes[i];
        }

        return versions;
    }

    private static JsonObject Group(IGrouping<string, PublishedVersion> group, bool withKind)
    {
        var versions = group
            .Select(v => (JsonNode)new JsonObject { ["groupVersion"] = $"{group.Key}/{v.Version}", ["version"] = v.Version })
            .ToArray();
        var document = new JsonObject();
        if (withKind) (document["kind"], document["apiVersion"]) = ("APIGroup", "v1");
        document["name"] = group.Key;
        document["versions"] = new JsonArray(versions);
        document["preferredVersion"] = versions[0].DeepClone();
        return document;
    }

    /// <summary>A resource, and each subresource. An aggregated server may have a subresource without its resource.</summary>
    private IEnumerable<JsonObject> Legacies(ResourceType r) =>
        (r.Kind.Length > 0 ? [Legacy(r)] : Array.Empty<JsonObject>()).Concat(r.Subresources.Select(s => Legacy(r, s)));

    private JsonObject Legacy(ResourceType r)
    {
        var row = new JsonObject
        {
            ["name"] = r.Plural,
            ["singularName"] = r.Singular,
            ["namespaced"] = r.Namespaced,
            ["kind"] = r.Kind,
            ["verbs"] = Strings(r.Verbs),
        };
        if (r.ShortNames.Count > 0) row["shortNames"] = Strings(r.ShortNames);
        if (r.Categories.Count > 0) row["categories"] = Strings(r.Categories);
        if (StorageVersionOf(r) is { } stored) row["storageVersionHash"] = Hash(Split(stored), r.Kind);
        return row;
    }

    /// <summary>Tools that rewrite stored objects start when this value changes. It is computed as in Kubernetes.</summary>
    private static string Hash((string Group, string Version) stored, string kind) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes($"{stored.Group}/{stored.Version}/{kind}")), 0, 8);

    private static JsonObject Legacy(ResourceType r, SubresourceType s)
    {
        var row = new JsonObject { ["name"] = $"{r.Plural}/{s.Name}", ["singularName"] = "", ["namespaced"] = r.Namespaced };
        if (s.ApiVersion is { } gv && gv != r.ApiVersion) (row["group"], row["version"]) = Split(gv);
        row["kind"] = s.Kind ?? r.Kind;
        row["verbs"] = Strings(s.Verbs);
        return row;
    }

    private static JsonObject AggregatedGroup(IGrouping<string, PublishedVersion> group) => new()
    {
        ["metadata"] = group.Key.Length == 0 ? new JsonObject() : new JsonObject { ["name"] = group.Key },
        ["versions"] =
            new JsonArray([.. group.Select(v => new JsonObject
            {
                ["version"] = v.Version,
                ["freshness"] = v.Problem is null ? "Current" : "Stale",
                ["resources"] = new JsonArray([.. v.Resources.Select(Aggregated)]),
            })]),
    };

    private static JsonObject Aggregated(ResourceType r)
    {
        // Kubernetes leaves out the version of a built-in kind.
        var version = BuiltInResources.ForKind(r.ApiVersion, r.Kind) == r ? "" : r.ApiVersion;
        var row = new JsonObject
        {
            ["resource"] = r.Plural,
            ["responseKind"] = Kind(r.Kind.Length > 0 ? version : "", r.Kind), // clients skip an entry that only has subresources
            ["scope"] = r.Namespaced ? "Namespaced" : "Cluster",
            ["singularResource"] = r.Singular,
            ["verbs"] = Strings(r.Verbs),
        };
        if (r.ShortNames.Count > 0) row["shortNames"] = Strings(r.ShortNames);
        if (r.Categories.Count > 0) row["categories"] = Strings(r.Categories);
        if (r.Subresources.Count > 0)
            row["subresources"] =
                new JsonArray(
                    [.. r.Subresources.Select(
                        s => new JsonObject
                        {
                            ["subresource"] = s.Name,
                            ["responseKind"] = Kind(s.ApiVersion is { } own && own != r.ApiVersion ? own : version, s.Kind ?? r.Kind),
                            ["verbs"] = Strings(s.Verbs),
                        })]);
        return row;
    }

    private static JsonObject Kind(string groupVersion, string kind)
    {
        var (group, version) = Split(groupVersion);
        return new JsonObject { ["group"] = group, ["version"] = version, ["kind"] = kind };
    }

    private static (string Group, string Version) Split(string groupVersion) =>
        groupVersion.IndexOf('/') is var at and > 0 ? (groupVersion[..at], groupVersion[(at + 1)..]) : ("", groupVersion);

    private static JsonArray Strings(IEnumerable<string> values) => new([.. values.Select(v => (JsonNode)v)]);
}
