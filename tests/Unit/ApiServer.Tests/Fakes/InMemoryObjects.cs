using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ApiServer.Tests.Fakes;

/// <summary>Objects in memory, read and written as the server's own code does. Strategies do not run.</summary>
internal sealed class InMemoryObjects : IObjectReader, IObjectWriter
{
    private readonly Dictionary<ResourceDescriptor, (SortedObjects Items, long LastChange)> _kinds = [];
    private readonly Lock _gate = new();
    private long _revision = 1;

    public ResourceDescriptor Resource(string group, string resource) =>
        ResourceTable.All.Concat(ResourceTable.Internal).First(r => r.Group == group && r.Resource == resource);

    public ApiObject? LastDeleted { get; private set; }

    /// <summary>The objects that a server would have read from the store.</summary>
    public int FreshReads { get; private set; }

    public InMemoryObjects With<T>(string group, string resource, T obj)
        where T : class, IKubeObject
    {
        Put(Resource(group, resource), ApiJson.ToDocument(obj));
        return this;
    }

    public InMemoryObjects With(string group, string resource, string json) => With(Resource(group, resource), json);

    public InMemoryObjects With(ResourceDescriptor resource, string json)
    {
        Put(resource, JsonNode.Parse(json)!.AsObject());
        return this;
    }

    public InMemoryObjects Without(string group, string resource, string ns, string name)
    {
        Remove(Resource(group, resource), ns, name);
        return this;
    }

    public ValueTask<StoredObject?> FindAsync(ResourceDescriptor resource, string ns, string name, CancellationToken cancellationToken) =>
        ValueTask.FromResult(Kind(resource).Items.Find(StoredObject.KeyOf(ns, name)));

    public async ValueTask<ApiObject?> GetFreshAsync(ResourceDescriptor resource, string ns, string name,
        CancellationToken cancellationToken)
    {
        FreshReads++;
        return (await FindAsync(resource, ns, name, cancellationToken))?.ToObject();
    }

    public ValueTask<ObjectSnapshot> SnapshotAsync(ResourceDescriptor resource, CancellationToken cancellationToken) =>
        ValueTask.FromResult(new ObjectSnapshot(_revision, Kind(resource).LastChange, Kind(resource).Items));

    public ValueTask<ObjectSnapshot> FreshSnapshotAsync(ResourceDescriptor resource, CancellationToken cancellationToken) =>
        SnapshotAsync(resource, cancellationToken);

    public async ValueTask<ApiObject> CreateAsync(RequestContext? cause, ResourceDescriptor resource, ApiObject obj,
        CancellationToken cancellationToken)
    {
        var (ns, name) = (obj.Metadata.Namespace, obj.Metadata.Name);
        if (await FindAsync(resource, ns, name, cancellationToken) is not null)
            throw ApiErrors.AlreadyExists(new GroupResource(resource.Group, resource.Resource), name);
        Put(resource, obj.Document);
        return obj;
    }

    public async ValueTask<ApiObject> UpdateAsync(
        RequestContext? cause, ResourceDescriptor resource, string ns, string name, Action<ApiObject> change,
        CancellationToken cancellationToken, string subresource = "")
    {
        var obj = await GetFreshAsync(resource, ns, name, cancellationToken)
            ?? throw ApiErrors.NotFound(new GroupResource(resource.Group, resource.Resource), name);
        change(obj);
        Put(resource, obj.Document);
        return obj;
    }

    public async ValueTask ApplyStatusAsync(ResourceDescriptor resource, ApiObject configuration, string manager,
        CancellationToken cancellationToken) => await UpdateAsync(null, resource, configuration.Metadata.Namespace,
            configuration.Metadata.Name, obj => obj.KeepStatus(configuration), cancellationToken);

    public async ValueTask DeleteAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name, DeleteOptions? options,
        CancellationToken cancellationToken)
    {
        ApiObject? found = await GetFreshAsync(resource, ns, name, cancellationToken);
        if (options?.Preconditions?.Uid is { } uid && found is not null && found.Metadata.Uid != uid)
            throw ApiErrors.Conflict(new GroupResource(resource.Group, resource.Resource), name, "another uid");
        if (cause is { DryRun: true })
            return;
        LastDeleted = found;
        Remove(resource, ns, name);
    }

    private (SortedObjects Items, long LastChange) Kind(ResourceDescriptor resource)
    {
        lock (_gate) return _kinds.GetValueOrDefault(resource, (SortedObjects.Empty, 1));
    }

    private void Remove(ResourceDescriptor resource, string ns, string name)
    {
        lock (_gate) _kinds[resource] = (Kind(resource).Items.Without(StoredObject.KeyOf(ns, name)), ++_revision);
    }

    private void Put(ResourceDescriptor resource, JsonObject obj)
    {
        var (ns, name) = (Text(obj, "namespace"), Text(obj, "name"));
        var labels = (obj["metadata"]?["labels"] as JsonObject ?? []).ToDictionary(p => p.Key, p => p.Value!.ToString());
        using var scope = _gate.EnterScope();
        _kinds[resource] = (Kind(resource).Items.With(new StoredObject
        {
            Namespace = ns,
            Name = name,
            Key = StoredObject.KeyOf(ns, name),
            ResourceVersion = ++_revision,
            Labels = labels,
            Fields = ObjectCodec.Fields(resource, ObjectJson.ToBytes(obj)),
            Json = Encoding.UTF8.GetBytes(obj.ToJsonString()),
        }), _revision);
    }

    private static string Text(JsonObject obj, string member) => obj["metadata"]?[member]?.ToString() ?? "";
}
