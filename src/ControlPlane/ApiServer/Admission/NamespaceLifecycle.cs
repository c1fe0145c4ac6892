using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>
/// Refuses new objects in a namespace that does not exist or is being deleted, and the deletion of the system's own namespaces.
/// </summary>
public sealed class NamespaceLifecycle : IMutatingAdmission
{
    public const string PluginName = "NamespaceLifecycle";
    private static readonly string[] Immutable = ["default", "kube-system", "kube-public"];

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) =>
        operation is AdmissionOperation.Create or AdmissionOperation.Update or AdmissionOperation.Delete;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (attributes.Resource is { Group: "", Resource: "namespaces" })
        {
            if (attributes.Operation == AdmissionOperation.Delete && attributes.Subresource.Length == 0
                && Immutable.Contains(attributes.Name))
                throw attributes.Forbidden("this namespace may not be deleted");
            return;
        }

        if (attributes.Namespace.Length == 0 || attributes.Operation == AdmissionOperation.Delete
            || attributes.Is("authorization.k8s.io", "localsubjectaccessreviews"))
            return;
        var ns = Check(attributes, await FindAsync(attributes, cancellationToken));
        attributes.Context.AdmittedNamespace ??= ns;
        attributes.Context.ConfirmNamespace = Confirm;
    }

    /// <summary>Refuses a new object if its namespace has been deleted since the request was admitted.</summary>
    /// <param name="current">The namespace of that name in the store, if there is one.</param>
    private static void Confirm(RequestContext c, Namespace? current)
    {
        var ns = Check(new AdmissionAttributes { Context = c, Operation = AdmissionOperation.Create }, current);
        if (ns.Metadata!.Uid != c.AdmittedNamespace!.Metadata!.Uid)
            throw ApiErrors.Conflict(c.Resource.Type.GroupResource, c.Name, $"namespace {c.Namespace} has been deleted and created again");
    }

    private static Namespace Check(AdmissionAttributes attributes, Namespace? ns)
    {
        if (ns is null) throw ApiErrors.NotFound(new GroupResource("", "namespaces"), attributes.Namespace);
        return attributes.Operation == AdmissionOperation.Create && IsTerminating(ns) ? throw Terminating(attributes) : ns;
    }

    // The cache may lack a namespace that was just created through another server, or still have a deleted one of the same name.
    private static async ValueTask<Namespace?> FindAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var objects = attributes.Context.Objects;
        var descriptor = objects.Resource("", "namespaces");
        var cached = (await objects.FindAsync(descriptor, "", attributes.Namespace, cancellationToken))?.As<Namespace>();
        return cached is not null && !(attributes.Operation == AdmissionOperation.Create && IsTerminating(cached))
            ? cached
            : (await objects.GetFreshAsync(descriptor, "", attributes.Namespace, cancellationToken))?.As<Namespace>();
    }

    private static bool IsTerminating(Namespace ns) => ns.IsBeingDeleted || ns.Status?.Phase == "Terminating";

    private static StatusException Terminating(AdmissionAttributes attributes)
    {
        var refusal =
            attributes.Forbidden($"unable to create new content in namespace {attributes.Namespace} because it is being terminated");
        var cause = new StatusCause
        {
            Reason = CauseReason.NamespaceTerminating,
            Message = $"namespace {attributes.Namespace} is being terminated",
            Field = "metadata.namespace",
        };
        return new StatusException(refusal.Status with { Details = refusal.Status.Details! with { Causes = [cause] } });
    }
}
