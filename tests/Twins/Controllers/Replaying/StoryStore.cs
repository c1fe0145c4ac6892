using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Twins.Tests.Controllers.Replaying;

/// <summary>The objects of a replayed story, in memory. Not thread-safe.</summary>
internal sealed partial class StoryStore(TimeProvider time) : IObjectReader
{
    private static readonly IServiceProvider NoServices = new ServiceCollection().BuildServiceProvider();
    private static readonly UserInfo Administrator = new() { Name = "admin", Groups = ["system:masters"] };
    private static readonly ILookup<string, ResourceDescriptor> Resources = ResourceTable.All.ToLookup(resource => resource.Resource);

    private readonly Dictionary<string, Kind> _kinds = [];
    private readonly Dictionary<StoredObject, JsonObject> _documents = new(ReferenceEqualityComparer.Instance);

    public long Revision { get; private set; } = 1;

    public ResourceDescriptor Resource(string group, string resource) =>
        Resources[resource].Where(known => known.Group == group).MaxBy(known => known.Version, StringComparer.Ordinal)!;

    public RequestContext Context(ResourceDescriptor resource, string ns, string name, string subresource = "") => new()
    {
        User = Administrator,
        Verb = name.Length == 0 ? "create" : "update",
        Resource = resource,
        Namespace = resource.Namespaced ? ns : "",
        Name = name,
        Subresource = subresource,
        Time = time,
        Objects = this,
        Writer = this,
        Services = NoServices,
        IsStrict = false,
    };

    public SortedObjects All(ResourceDescriptor resource) => KindOf(resource.Resource).Objects;

    /// <summary>A document stays the same instance until its object changes.</summary>
    public IEnumerable<JsonObject> Documents(string plural) => KindOf(plural).Objects.Range().Select(DocumentOf);

    /// <exception cref="StatusException">404.</exception>
    public ApiObject Get(RequestContext c) => Find(c.Resource, c.Namespace, c.Name) is { } found
        ? new ApiObject(found.Json)
        : throw ApiErrors.NotFound(DocumentRules.Name(c.Resource), c.Name);

    /// <summary>Reports the type and the object of each change after a revision.</summary>
    public void Watch(ResourceDescriptor resource, long since, Action<string, StoredObject> changed)
    {
        var kind = KindOf(resource.Resource);
        foreach (var (type, o) in kind.History.Where(change => change.Object.ResourceVersion > since)) changed(type, o);
        kind.Changed += changed;
    }

    public ValueTask<StoredObject?> FindAsync(ResourceDescriptor resource, string ns, string name, CancellationToken cancellationToken) =>
        new(Find(resource, ns, name));

    public ValueTask<ApiObject?> GetFreshAsync(ResourceDescriptor resource, string ns, string name, CancellationToken cancellationToken) =>
        new(Find(resource, ns, name)?.ToObject());

    public ValueTask<ObjectSnapshot> SnapshotAsync(ResourceDescriptor resource, CancellationToken cancellationToken) =>
        new(new ObjectSnapshot(Revision, Revision, All(resource)));

    public ValueTask<ObjectSnapshot> FreshSnapshotAsync(ResourceDescriptor resource, CancellationToken cancellationToken) =>
        SnapshotAsync(resource, cancellationToken);

    private StoredObject? Find(ResourceDescriptor resource, string ns, string name) => All(resource).Find(StoredObject.KeyOf(ns, name));

    private JsonObject DocumentOf(StoredObject o) =>
        _documents.TryGetValue(o, out var known) ? known : _documents[o] = JsonNode.Parse(o.Json)!.AsObject();

    private Kind KindOf(string plural) => _kinds.TryGetValue(plural, out var kind) ? kind : _kinds[plural] = new Kind();

    private ApiObject Commit(RequestContext c, string type, ApiObject o)
    {
        o.Metadata.ResourceVersion = (++Revision).ToString(CultureInfo.InvariantCulture);
        var stored = new StoredObject
        {
            Key = StoredObject.KeyOf(c.Namespace, c.Name),
            Namespace = c.Namespace,
            Name = c.Name,
            ResourceVersion = Revision,
            Labels = o.Metadata.Labels,
            Fields = [],
            Json = o.Json,
        };
        var kind = KindOf(c.Resource.Resource);
        kind.Objects = type == "DELETED" ? kind.Objects.Without(stored.Key) : kind.Objects.With(stored);
        kind.History.Add((type, stored));
        kind.Changed?.Invoke(type, stored);
        return o;
    }

    private sealed class Kind
    {
        public SortedObjects Objects { get; set; } = SortedObjects.Empty;

        public List<(string Type, StoredObject Object)> History { get; } = [];

        public Action<string, StoredObject>? Changed { get; set; }
    }
}
