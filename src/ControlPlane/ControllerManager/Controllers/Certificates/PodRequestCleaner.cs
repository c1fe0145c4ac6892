using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Certificates;

/// <summary>Deletes each PodCertificateRequest after a quarter of an hour, whether or not it was answered.</summary>
internal sealed class PodRequestCleaner : KeyedController
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);
    private readonly ILister<PodCertificateRequest> _requests;

    public PodRequestCleaner(ControllerContext context)
        : base(context, "podcertificaterequest-cleaner-controller", workers: 1)
    {
        var requests = Watch(context.Informers.ForNewKind<PodCertificateRequest>());
        _requests = requests.Lister;
        EnqueueOnChange(requests);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_requests.Get(key) is not { IsBeingDeleted: false, Metadata.CreationTimestamp: { } created } request)
        {
            return;
        }

        if (created.Value + Lifetime > Now)
        {
            EnqueueAt(key, created.Value + Lifetime);
            return;
        }

        try
        {
            var options = new DeleteOptions { Preconditions = new Preconditions { Uid = request.Uid } };
            await Client.Resource<PodCertificateRequest>().DeleteAsync(request.Namespace, request.Name, options, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // It was deleted with its pod.
        }
    }
}
