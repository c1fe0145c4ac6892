using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>The namespace that a request is in, for rules that select requests by its labels.</summary>
internal sealed record RequestNamespace(ApiObject? Object, IReadOnlyDictionary<string, string>? Labels)
{
    /// <returns>The object is null where the request is for a namespace itself; the labels are null where it is for neither a namespace nor
    /// something in one.</returns>
    public static async ValueTask<RequestNamespace> FindAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        // As in Kubernetes, a write to status or finalize cannot escape a selector by changing the labels.
        if (a.Resource is { Group: "", Resource: "namespaces" })
            return new(null, (a.Subresource.Length == 0 ? a.Object ?? a.OldObject : a.OldObject)?.Metadata.Labels);
        if (a.Namespace.Length == 0) return new(null, null);
        var objects = a.Context.Objects;
        var namespaces = objects.Resource("", "namespaces");
        if (await objects.FindAsync(namespaces, "", a.Namespace, cancellationToken) is { } cached)
            return new(cached.ToObject(), cached.Labels);
        // One that was just created through another server may not be in this cache yet.
        var fresh = await objects.GetFreshAsync(namespaces, "", a.Namespace, cancellationToken);
        return new(fresh, fresh?.Metadata.Labels);
    }
}
