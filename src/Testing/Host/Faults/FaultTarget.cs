using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Testing.Host.Journal;

namespace MiniKube.Testing.Host.Faults;

/// <summary>Selects requests, watches and objects. A member that is null selects all.</summary>
/// <param name="Subresource">Empty for the resource itself.</param>
/// <param name="Name">A final <c>*</c> stands for any text.</param>
internal sealed record FaultTarget(
    GroupResource? Resource = null, string? Subresource = null, string? Namespace = null, string? Name = null,
    IReadOnlyList<string>? Verbs = null)
{
    public string? Content { get; init; }

    /// <summary>Leases and Events are selected only by name of their resource.</summary>
    public bool Selects(ClientRequest request) =>
        (Resource is null ? !ClientWrites.IsRoutine(request.Exchange) : Resource == request.Resource)
        && (Subresource is null || Subresource == request.Exchange.Info.Subresource)
        && (Namespace is null || Namespace == request.Exchange.Info.Namespace)
        && (Verbs is null || Verbs.Contains(request.Exchange.Verb))
        && (Name is null || (request.Name.Length > 0 && HasName(request.Name)))
        && (Content is null || Content == WriteContent.Of(request.Exchange));

    /// <summary>Whether a list or watch could contain a selected object.</summary>
    public bool Overlaps(CollectionView view) => (Resource is null || Resource == view.Resource)
        && (Namespace is null || Namespace == view.Namespace || view is { IsNamespaced: true, Namespace: "" })
        && (view.Name is null || HasName(view.Name));

    /// <summary>For an object of a view that <see cref="Overlaps"/>.</summary>
    public bool Selects(StoredObject item) => (Namespace is null || Namespace == item.Namespace) && HasName(item.Name);

    private bool HasName(string name) =>
        Name is null || (Name.EndsWith('*') ? name.StartsWith(Name[..^1], StringComparison.Ordinal) : name == Name);
}

/// <summary>The objects that a list or watch asks for. An informer's list and its watch have equal views.</summary>
/// <param name="Name">The only name that can match, or null.</param>
internal sealed record CollectionView(
    GroupResource Resource, bool IsNamespaced, string Namespace, string? Name, string LabelSelector, string FieldSelector)
{
    public static CollectionView Of(ClientRequest request, string? name) => new(request.Resource, request.Exchange.Resource!.Namespaced,
        request.Exchange.Info.Namespace, name, request.Query.LabelSelector, request.Query.FieldSelector);
}
