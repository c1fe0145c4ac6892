using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>What this server serves now. Resources come and go while requests run: each change makes a new map, and whoever has taken the
/// map before goes on with that one.</summary>
public sealed class ServedResources(CacheSet caches, IReadOnlyList<ResourceDescriptor> builtIn)
{
    private const string NotInstalled = "the request has been made before all known HTTP paths have been installed, please try again";

    private readonly Lock _changes = new();
    private volatile ResourceMap _current = new(builtIn);

    public ResourceMap Current => _current;

    /// <summary>The groups of the definitions that this server has never been able to decrypt, so that it does not know their resources.
    /// A group is removed only after <see cref="Current"/> has its resources.</summary>
    public IReadOnlyList<string> UnreadableGroups
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    /// <summary>Brings the map up to date with what other servers have added. To be called before a resource is reported as
    /// unknown.</summary>
    public Func<CancellationToken, ValueTask> CatchUpAsync { get; set; } = static _ => ValueTask.CompletedTask;

    /// <summary>Whether the definitions and the APIServices have been read since the server started.</summary>
    public Func<bool> IsComplete { get; set; } = static () => true;

    /// <summary>Called for each resource that has been removed or replaced. Must not block.</summary>
    public Action<ResourceDescriptor> OnRemoved { get; set; } = static _ => { };

    /// <summary>The error for requests that would find less than exists while <see cref="IsComplete"/> is false.</summary>
    internal static StatusException Incomplete() =>
        new(ApiErrors.ServiceUnavailable(NotInstalled).Status with { Details = new() { RetryAfterSeconds = 1 } });

    /// <summary>Finds a resource that another server may have added a moment ago.</summary>
    /// <exception cref="StatusException">500: its definition or APIService cannot be decrypted. After a 404, clients would conclude that
    /// its objects have been deleted.</exception>
    public async ValueTask<ResourceDescriptor?> FindAddedAsync(string group, string version, string resource,
        CancellationToken cancellationToken)
    {
        if (!group.Contains('.', StringComparison.Ordinal))
            return null; // the groups of custom resources have a dot
        await CatchUpAsync(cancellationToken);
        if (Current.Find(group, version, resource) is { } added)
            return added;
        caches.For(caches.Find("apiextensions.k8s.io", "customresourcedefinitions")!).RequireReadable("", $"{resource}.{group}");
        caches.For(caches.Find("apiregistration.k8s.io", "apiservices")!).RequireReadable("", $"{version}.{group}");
        return null;
    }

    /// <summary>Finds the resource of a kind, also one that has been defined a moment ago.</summary>
    public async ValueTask<ResourceDescriptor?> FindKindAsync(string apiVersion, string kind, CancellationToken cancellationToken)
    {
        ResourceDescriptor? Find() => Current.All.FirstOrDefault(r => r.Kind == kind && r.GroupVersion == apiVersion);
        if (Find() is null)
            await CatchUpAsync(cancellationToken);
        return Find();
    }

    /// <summary>
    /// Replaces some resources by others, in one step. To change a resource, remove its old descriptor and add the new one. Watches on what
    /// is removed end. Resources without verbs are only stored.
    /// </summary>
    /// <exception cref="ArgumentException">An added resource has the path of another; nothing is changed.</exception>
    public void Change(IReadOnlyCollection<ResourceDescriptor> removed, IReadOnlyCollection<ResourceDescriptor> added)
    {
        lock (_changes)
        {
            var next = new ResourceMap([.. _current.All.Where(r => !removed.Contains(r)), .. added.Where(r => r.Verbs.Count > 0)]);
            caches.Add(added);
            _current = next;
            caches.Retire(removed);
        }
        foreach (ResourceDescriptor resource in removed)
            OnRemoved(resource);
    }
}
