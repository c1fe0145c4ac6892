using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>
/// How the server serves one resource: its row of the catalogue, and what only the server has to know about it. Immutable.
/// </summary>
public sealed record ResourceDescriptor
{
    /// <summary>A row with a schema.</summary>
    public required ResourceType Type { get; init; }

    public string Group => Type.Group;

    public string Version => Type.Version;

    /// <summary>Plural, lower-case: the path segment.</summary>
    public string Resource => Type.Plural;

    public string Kind => Type.Kind;

    public bool Namespaced => Type.Namespaced;

    public IReadOnlyList<string> Verbs => Type.Verbs;

    public SchemaNode Schema => Type.Schema!;

    /// <summary>Whether a CustomResourceDefinition defines it. Its schema is not read for the answer.</summary>
    public bool IsCustom => Type.LazySchema is not null;

    /// <summary><c>v1</c> or <c>apps/v1</c>.</summary>
    public string GroupVersion => Type.ApiVersion;

    /// <summary><c>pods</c> or <c>deployments.apps</c>, as error messages name it.</summary>
    public string QualifiedResource => Type.GroupResource.ToString();

    /// <summary>The feature gate without which the resource is not served; null if it needs none.</summary>
    public string? Gate { get; init; }

    public ResourceStrategy Strategy { get; init; } = new();

    public Printing.TablePrinter Printer { get; init; } = Printing.TablePrinter.NameAndAge;

    /// <summary>What serves those subresources that are more than a view of the object, by name.</summary>
    public IReadOnlyDictionary<string, ISubresourceHandler> Handlers { get; init; } = new Dictionary<string, ISubresourceHandler>();

    public IReadOnlyList<Projection> Projections { get; init; } = [];

    /// <summary>Where the <c>scale</c> subresource finds its values.</summary>
    public ScalePaths Scale { get; init; } = new();

    /// <summary>
    /// Writes to <c>status</c> leave metadata alone. Older kinds let them change labels, annotations, finalizers and owners, and clients
    /// rely on it.
    /// </summary>
    public bool StatusKeepsMetadata { get; init; }

    /// <summary>Versions of a custom resource that are defined but not served. Webhooks and policies can still be written for them.
    /// </summary>
    public IReadOnlyList<ResourceDescriptor> UnservedVersions { get; init; } = [];

    public IReadOnlyList<SubresourceDescriptor> Subresources => field ??= [.. Type.Subresources.Select(s => new SubresourceDescriptor(s)
    {
        Handler = Handlers.GetValueOrDefault(s.Name),
        Scale = s.Kind == "Scale" ? Scale : null,
        ChangesMetadata = s.Name == "status" && !StatusKeepsMetadata,
    })];

    /// <summary>Set for kinds that are never stored (reviews, bindings, component statuses): it answers the verbs itself.</summary>
    public VirtualResource? Virtual { get; init; }

    /// <summary>
    /// Set where this resource is another view of objects stored under another resource's key prefix (events.k8s.io on events).
    /// </summary>
    public StoredForm? StoredAs { get; init; }

    /// <summary>What every client of this version is told, as a Warning header; null for nothing.</summary>
    public string? Warning { get; init; }

    /// <summary>How long the store keeps an object after its last write; null for no limit. Events live one hour.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>
    /// Segment(s) after <c>/registry/</c>, without a slash at either end: the plural, where Kubernetes has no other name for historical
    /// reasons.
    /// </summary>
    public string StoragePrefix { get => field ?? Resource; init; }

    /// <summary>A descriptor is equal to itself only. A hash of its members would change when <see cref="Subresources"/> is first
    /// read.</summary>
    public bool Equals(ResourceDescriptor? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(this);

    public SubresourceDescriptor? Subresource(string name)
    {
        foreach (var subresource in Subresources)
        {
            if (string.Equals(subresource.Name, name, StringComparison.Ordinal)) return subresource;
        }

        return null;
    }
}
