using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Pods;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;

/// <summary>Keeps a deleted claim until no pod on a node uses it. A pod without a node does not count: it cannot start any more.</summary>
public sealed class ClaimProtectionController : KeyedController
{
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<Pod> _pods;
    private readonly bool _reportsUse;

    public ClaimProtectionController(ControllerContext context)
        : base(context, "pvc-protection-controller")
    {
        var (claims, pods) = (Watch<PersistentVolumeClaim>(), Watch<Pod>().IndexByClaim());
        (_claims, _pods) = (claims.Lister, pods.Lister);
        EnqueueOnChange(claims);
        _reportsUse = context.Features.IsEnabled(Gates.PersistentVolumeClaimUnusedSinceTime);
        pods.AddHandler(EnqueueClaims, (_, pod) => { if (IsShutDown(pod) || UnusedCondition.HasEnded(pod)) EnqueueClaims(pod); },
            EnqueueClaims);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_claims.Get(key) is not { } claim) return;
        if (_reportsUse && UnusedCondition.StatusOf(claim, _pods.UsersOf(claim), Now) is { } status)
            claim = await Client.Resource<PersistentVolumeClaim>().UpdateStatusAsync(claim with { Status = status }, cancellationToken);
        var inUse = _pods.UsersOf(claim).Any(p => Protects(p, claim));
        if (FinalizerPlan.For(claim, ProtectionFinalizers.Claim, inUse) is not { } metadata) return;
        if (claim.IsBeingDeleted && await IsInUseAsync(claim, cancellationToken)) return;
        await Client.Resource<PersistentVolumeClaim>()
            .UpdateFinalizerAsync(claim with { Metadata = metadata }, ProtectionFinalizers.Claim, cancellationToken);
    }

    /// <summary>A pod that is deleted in the foreground waits for its ephemeral claims, so these must not wait for it.</summary>
    private static bool Protects(Pod pod, PersistentVolumeClaim claim) =>
        !string.IsNullOrEmpty(pod.Spec?.NodeName) && !(IsShutDown(pod) && claim.ControllerRef?.Uid == pod.Uid);

    private static bool IsShutDown(Pod pod) => pod.IsBeingDeleted && pod.Metadata!.DeletionGracePeriodSeconds == 0;

    private void EnqueueClaims(Pod pod)
    {
        foreach (var claim in PodClaim.Of(pod)) Queue.Add($"{pod.Namespace}/{claim.Name}");
    }

    /// <summary>Asks the API server, because the cache may not show yet that a pod was scheduled. The pod's deletion enqueues the claim
    /// again.</summary>
    private async Task<bool> IsInUseAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken)
    {
        var pods = await Client.Resource<Pod>().ListAsync(claim.Namespace, null, cancellationToken);
        return pods.Items.Any(p => p.Uses(claim) && Protects(p, claim));
    }
}
