using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>The store's keys: <c>/registry/&lt;resource&gt;/[&lt;namespace&gt;/]&lt;name&gt;</c>, as Kubernetes lays them out.</summary>
public sealed class StorageKeys(string prefix)
{
    /// <summary><c>/registry/</c>. As in Kubernetes, the slash at the beginning may be missing in the prefix.</summary>
    public string Root { get; } = prefix.Trim('/') is { Length: > 0 } path ? $"/{path}/" : "/";

    /// <summary>The folder of a resource, with a slash at its end.</summary>
    public string Folder(ResourceDescriptor resource) => $"{Root}{resource.StoredAs?.StoragePrefix ?? resource.StoragePrefix}/";

    public string Key(ResourceDescriptor resource, string ns, string name) => Folder(resource) + StoredObject.KeyOf(ns, name);

    /// <summary>The first key after all keys with this prefix.</summary>
    public static string EndOf(string prefix) => string.Concat(prefix.AsSpan(0, prefix.Length - 1), ((char)(prefix[^1] + 1)).ToString());
}
