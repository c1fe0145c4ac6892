using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>Deletes the content of namespaces that are being deleted, and then removes their finalizer.</summary>
public sealed class NamespaceController : KeyedController
{
    private const string Finalizer = "kubernetes";
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(2);
    private readonly ILister<Namespace> _namespaces;
    private readonly NamespaceContentDeleter _content;

    public NamespaceController(ControllerContext context)
        : base(context, "namespace-controller", workers: 4)
    {
        var namespaces = Watch<Namespace>();
        var pods = Watch<Pod>();
        _namespaces = namespaces.Lister;
        _content = new NamespaceContentDeleter(Client);
        namespaces.AddHandler(Enqueue, (_, now) => Enqueue(now));
        pods.AddHandler(deleted: p => { if (_namespaces.Get(null, p.Namespace) is { } ns) Enqueue(ns); });
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        // The cache may still show a namespace that has been replaced by a new one of the same name.
        var ns = await Client.Resource<Namespace>().FindAsync(null, key, cancellationToken);
        if (ns is not { IsBeingDeleted: true } || ns.Spec?.Finalizers?.Contains(Finalizer) != true) return;
        var content = await _content.DeleteAsync(key, cancellationToken);
        var conditions = NamespaceConditions.For(content, ns.Status?.Conditions, Now);
        if (ns.Status?.Phase != "Terminating" || !NamespaceConditions.Same(ns.Status?.Conditions, conditions))
            ns = await Client.Resource<Namespace>().UpdateStatusAsync(
                ns with { Status = new NamespaceStatus { Phase = "Terminating", Conditions = conditions } }, cancellationToken);
        if (content.IsGone) await FinalizeAsync(ns, cancellationToken);
        else Queue.AddAfter(key, CheckPeriod); // Finalizers and grace periods can delay the deletion, and nothing here watches them.
    }

    protected override string NamespaceOf(string key) => key;

    private async Task FinalizeAsync(Namespace ns, CancellationToken cancellationToken)
    {
        var finalized = ns with { Spec = ns.Spec! with { Finalizers = [.. ns.Spec.Finalizers!.Where(f => f != Finalizer)] } };
        var answer = await Client.Raw.SendAsync(HttpMethod.Put, $"/api/v1/namespaces/{ns.Name}/finalize", ApiJson.Serialize(finalized),
            "application/json", null, cancellationToken);
        if (answer.Status != System.Net.HttpStatusCode.NotFound) answer.EnsureSuccess();
    }

    private void Enqueue(Namespace ns)
    {
        if (ns.IsBeingDeleted) Queue.Add(ns.Name);
    }
}
