using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>Returns the schema of a version of a definition: the result of <paramref name="read"/>, or an equal one.</summary>
internal delegate SchemaNode SchemaSource(KnownDefinition definition, string version, Func<SchemaNode> read);

/// <summary>Keeps what this server serves in line with the established definitions. Thread-safe: requests that find nothing bring it up to
/// date themselves.</summary>
internal sealed class DefinitionServing(ServedResources served, WebhookClients clients, ILogger log)
{
    private readonly Lock _gate = new();
    private Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private long _applied = -1;
    private int _unreadable;

    /// <summary>Whether the definitions have been read since the server started.</summary>
    public bool IsStarted => Interlocked.Read(ref _applied) >= 0;

    public SchemaSource? Schemas { get; set; }

    private sealed record Entry(KnownDefinition Definition, IReadOnlyList<ResourceDescriptor> Descriptors);

    public void Apply(ObjectSnapshot definitions)
    {
        lock (_gate)
        {
            // A restored key makes definitions readable without a new revision.
            if (definitions.LastChange < _applied || (definitions.LastChange == _applied && definitions.Unreadable.Count >= _unreadable))
                return;
            var next = definitions.Readable.Range().Select(KnownDefinition.Of).OfType<KnownDefinition>()
                .Where(d => d.Object.Status.IsServed())
                .ToDictionary(d => d.Name, Update, StringComparer.Ordinal);
            foreach (var (name, entry) in _entries.Where(e => definitions.Unreadable.Find(e.Key) is not null))
                next[name] = entry; // it cannot be decrypted, but it has not been deleted
            var (before, now) = (DescriptorsOf(_entries), DescriptorsOf(next));
            List<ResourceDescriptor> removed = [.. before.Except(now)];
            List<ResourceDescriptor> added = [.. now.Except(before)];
            if (removed.Count + added.Count > 0)
                served.Change(removed, added);
            string[] unknown = [.. definitions.Unreadable.Keys.Where(name => !next.ContainsKey(name)).Select(GroupOf)];
            if (!unknown.SequenceEqual(served.UnreadableGroups))
                served.UnreadableGroups = unknown;
            _entries = next;
            _unreadable = definitions.Unreadable.Count;
            Interlocked.Exchange(ref _applied, definitions.LastChange);
        }
    }

    /// <summary>The resource of a definition, in the version in which its objects are stored; null if this server has none for it, or the
    /// definition has been replaced since.</summary>
    public ResourceDescriptor? Find(KnownDefinition definition)
    {
        lock (_gate)
        {
            return _entries.GetValueOrDefault(definition.Name) is { } entry
                && entry.Definition.Object.Metadata!.Uid == definition.Object.Metadata!.Uid
                    ? entry.Descriptors.FirstOrDefault(d => definition.Spec.Versions.Any(v => v.Storage && v.Name == d.Version))
                    : null;
        }
    }

    /// <summary>Whether the resource is built in. It is never replaced, so the definition has no objects of its own.</summary>
    public static bool IsBuiltIn(KnownDefinition definition) =>
        ResourceTable.All.Any(r => r.Group == definition.Spec.Group && r.Resource == definition.Spec.Names!.Plural);

    /// <summary>The name of a definition is <c>PLURAL.GROUP</c>.</summary>
    private static string GroupOf(string name) => name[(name.IndexOf('.', StringComparison.Ordinal) + 1)..];

    private static IEnumerable<ResourceDescriptor> DescriptorsOf(Dictionary<string, Entry> entries) =>
        entries.Values.SelectMany(e => e.Descriptors);

    /// <summary>Requests and watches go on undisturbed unless something changes that they depend on.</summary>
    private Entry Update(KnownDefinition definition) =>
        _entries.GetValueOrDefault(definition.Name) is { } before && IsServedAlike(before.Definition, definition)
            ? before with { Definition = definition }
            : new Entry(definition, Describe(definition));

    /// <summary>A new generation may change the schema, or repair the conversion without which the objects cannot be deleted.</summary>
    private static bool IsServedAlike(KnownDefinition a, KnownDefinition b) => a.Object.Metadata!.Uid == b.Object.Metadata!.Uid
        && b.Object.Metadata.Generation == a.Object.Metadata.Generation
        && JsonEquality.Same(a.Object.Status!.AcceptedNames, b.Object.Status!.AcceptedNames);

    private IReadOnlyList<ResourceDescriptor> Describe(KnownDefinition definition)
    {
        try
        {
            return IsBuiltIn(definition) ? [] : CustomResourceDescriptors.Of(definition.Object, definition.ReadSchema, clients,
                (version, read) => Schemas?.Invoke(definition, version, read) ?? read());
        }
        catch (Exception e)
        {
            // Any exception: one bad definition must not prevent the others from being served.
            ApiLog.NotServed(log, definition.Name, e.Message);
            return [];
        }
    }
}
