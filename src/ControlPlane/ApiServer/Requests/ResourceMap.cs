using System.Collections.Frozen;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The resources served at one moment. Immutable: a request uses one map from beginning to end.</summary>
public sealed class ResourceMap
{
    private readonly FrozenDictionary<(string Group, string Version, string Resource), ResourceDescriptor> _byPath;
    private readonly ILookup<string, ResourceDescriptor> _byStorage;

    /// <exception cref="ArgumentException">Two resources have the same path.</exception>
    public ResourceMap(IReadOnlyList<ResourceDescriptor> all)
    {
        All = all;
        Types = [.. all.Select(r => r.Type)];
        _byPath = all.ToFrozenDictionary(r => (r.Group, r.Version, r.Resource));
        _byStorage = all.ToLookup(StoragePrefix);
    }

    public IReadOnlyList<ResourceDescriptor> All { get; }

    /// <summary>Their rows of the catalogue, in the order of discovery.</summary>
    public IReadOnlyList<ResourceType> Types { get; }

    public ResourceDescriptor? Find(string group, string version, string resource) => _byPath.GetValueOrDefault((group, version, resource));

    /// <summary>The other versions of a resource: those that show the same stored objects.</summary>
    public IEnumerable<ResourceDescriptor> OtherVersions(ResourceDescriptor resource) =>
        _byStorage[StoragePrefix(resource)].Where(r => !r.Equals(resource)).Concat(resource.UnservedVersions);

    /// <summary>The apiVersion in which objects of a row are written. Null if this server does not store them.</summary>
    public string? StorageVersionOf(ResourceType type) =>
        Find(type.Group, type.Version, type.Plural) is { Virtual: null } resource && resource.Type.Equals(type)
            ? resource.StoredAs?.Version ?? type.ApiVersion
            : null;

    private static string StoragePrefix(ResourceDescriptor resource) => resource.StoredAs?.StoragePrefix ?? resource.StoragePrefix;
}
