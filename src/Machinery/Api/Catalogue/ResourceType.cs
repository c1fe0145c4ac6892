using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Catalogue;

/// <summary>One resource of the API: its names, where it is served, what can be done with it, and the shape of its objects. Built-in
/// resources are the rows of <see cref="BuiltInResources"/>; clients learn of others through discovery.</summary>
public sealed record ResourceType
{
    /// <summary>The API group; the core group is the empty string.</summary>
    public required string Group { get; init; }

    public required string Version { get; init; }

    public required string Kind { get; init; }

    /// <summary>The name in paths: <c>deployments</c>.</summary>
    public required string Plural { get; init; }

    public string Singular { get => field ??= Kind.ToLowerInvariant(); init; }

    public string ListKind { get => field ??= Kind + "List"; init; }

    public bool Namespaced { get; init; } = true;

    public IReadOnlyList<string> ShortNames { get; init; } = [];

    /// <summary>Names that stand for several resources at once, such as <c>all</c>.</summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>The fields of a custom resource that selectors can use, such as <c>spec.color</c>.</summary>
    public IReadOnlyList<string> SelectableFields { get; init; } = [];

    /// <summary>The verbs served on the resource itself.</summary>
    public IReadOnlyList<string> Verbs { get; init; } = ResourceVerbs.All;

    public IReadOnlyList<SubresourceType> Subresources { get; init; } = [];

    /// <summary>The shape of the objects; null for a resource that is known from discovery alone.</summary>
    public SchemaNode? Schema { get => field ?? LazySchema?.Value; init; }

    /// <summary>Set instead of <see cref="Schema"/> for a custom resource, of which there can be thousands.</summary>
    public Lazy<SchemaNode>? LazySchema { get; init; }

    /// <summary><c>v1</c> or <c>apps/v1</c>.</summary>
    public string ApiVersion => field ??= Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>The name in messages: <c>pods</c>, <c>deployments.apps</c>.</summary>
    public GroupResource GroupResource => new(Group, Plural);

    /// <summary><c>/api/v1</c> or <c>/apis/apps/v1</c>.</summary>
    public string Root => Group.Length == 0 ? $"/api/{Version}" : $"/apis/{ApiVersion}";

    /// <summary>A row is the same as itself only: two rows may describe one resource differently.</summary>
    public bool Equals(ResourceType? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(this);

    public bool Can(params ReadOnlySpan<string> verbs)
    {
        foreach (var verb in verbs)
        {
            if (!Verbs.Contains(verb)) return false;
        }

        return true;
    }

    /// <summary>The path of the collection, of one object, or of a subresource of it.</summary>
    /// <param name="ns">Null or empty for all namespaces, and for a cluster-scoped resource.</param>
    /// <param name="name">Null for the collection.</param>
    /// <exception cref="ArgumentException">The name is empty: the path would be that of the collection.</exception>
    public string Path(string? ns, string? name = null, string? subresource = null)
    {
        if (name is "") throw new ArgumentException("resource name may not be empty", nameof(name));
        var path = Namespaced && !string.IsNullOrEmpty(ns) ? $"{Root}/namespaces/{Escape(ns)}/{Plural}" : $"{Root}/{Plural}";
        if (name is not null) path = $"{path}/{Escape(name)}";
        return subresource is null ? path : $"{path}/{subresource}";
    }

    /// <summary>A reference to <c>..</c> must not lead to the namespace, and servers reset a request whose path has a zero byte.
    /// Escaping these twice yields a name that no object can have.</summary>
    private static string Escape(string name) => Uri.EscapeDataString(
        name is "." or ".." ? name.Replace(".", "%2E", StringComparison.Ordinal) : name.Replace("\0", "%00", StringComparison.Ordinal));
}
