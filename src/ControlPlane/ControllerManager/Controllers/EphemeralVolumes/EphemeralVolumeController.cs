using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EphemeralVolumes;

/// <summary>Creates the claims of ephemeral volumes. The pod owns them, so they are deleted with it.</summary>
public sealed class EphemeralVolumeController : KeyedController
{
    private readonly ILister<Pod> _pods;
    private readonly ILister<PersistentVolumeClaim> _claims;

    public EphemeralVolumeController(ControllerContext context)
        : base(context, "ephemeral-volume-controller")
    {
        var (pods, claims) = (Watch<Pod>().IndexByClaim(), Watch<PersistentVolumeClaim>());
        (_pods, _claims) = (pods.Lister, claims.Lister);
        pods.AddHandler(Enqueue, (_, pod) => Enqueue(pod));
        Resync(pods, Enqueue);
        claims.AddHandler(added: EnqueuePods, deleted: EnqueuePods);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_pods.Get(key) is not { IsActive: true } pod) return;
        foreach (var volume in pod.Spec?.Volumes ?? [])
        {
            if (volume.Ephemeral is { VolumeClaimTemplate: not null }) await EnsureAsync(pod, volume, cancellationToken);
        }
    }

    private void Enqueue(Pod pod)
    {
        if (pod.Spec?.Volumes?.Any(v => v.Ephemeral is not null) == true) Queue.Add(pod.Key);
    }

    private void EnqueuePods(PersistentVolumeClaim claim)
    {
        foreach (var pod in _pods.Naming(claim)) Enqueue(pod);
    }

    private async Task EnsureAsync(Pod pod, Volume volume, CancellationToken cancellationToken)
    {
        var claim = PodClaim.Of(pod, volume)!;
        var template = volume.Ephemeral!.VolumeClaimTemplate!;
        if (_claims.Get(pod.Namespace, claim.Name) is { } known)
        {
            // The pod must not get the data of a claim that somebody else created. It waits until that is deleted.
            if (!claim.IsOwned(known, pod)) Warn($"PVC {known.Key} was not created for pod {pod.Key} (pod is not owner)");
            return;
        }

        try
        {
            await Client.Resource<PersistentVolumeClaim>().CreateAsync(new PersistentVolumeClaim
            {
                Metadata = new ObjectMeta
                {
                    Name = claim.Name,
                    Namespace = pod.Namespace,
                    Labels = template.Metadata?.Labels,
                    Annotations = template.Metadata?.Annotations,
                    OwnerReferences = [ControllerReference.To(pod)],
                },
                Spec = template.Spec,
            }, cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // The cache is behind. The claim's event enqueues the pod again.
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
        {
            Warn($"create PVC {claim.Name}: {e.Message}");
            throw;
        }

        void Warn(string why) => Events.Event(pod, "Warning", "FailedBinding", $"ephemeral volume {volume.Name}: {why}");
    }
}
