using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceClaims;

/// <summary>Creates the ResourceClaims of pods from templates, and frees claims that no pod uses any more. Keys are claims and pods.
/// Every update of a claim carries its resourceVersion, so it cannot undo what the scheduler has written in the meantime.</summary>
internal sealed partial class ResourceClaimController : KeyedController
{
    private const string ByConsumer = "consumer", ByClaim = "resource-claim", ByTemplate = "resource-claim-template";

    private readonly ILister<Pod> _pods;
    private readonly ILister<ResourceClaim> _claims;
    private readonly ILister<ResourceClaimTemplate> _templates;
    private readonly ResourceClaimMetrics _metrics;

    public ResourceClaimController(ControllerContext context)
        : base(context, "resource-claim-controller", workers: 50)
    {
        var (pods, claims, templates) = (Watch<Pod>(), Watch<ResourceClaim>(), Watch<ResourceClaimTemplate>());
        (_pods, _claims, _templates) = (pods.Lister, claims.Lister, templates.Lister);
        _metrics = new ResourceClaimMetrics(context.Metrics, claims);
        claims.AddIndex(ByConsumer, claim => (claim.Status?.ReservedFor ?? []).Select(c => c.Uid));
        pods.AddIndex(ByClaim, pod => pod.Spec?.ResourceClaims is null ? [] : Keys(pod, DeviceClaims.NamesOf(pod)));
        pods.AddIndex(ByTemplate,
            pod => pod.Spec?.ResourceClaims is { } all ? Keys(pod, all.Select(e => e.ResourceClaimTemplateName)) : []);
        pods.AddHandler(PodChanged, (_, pod) => PodChanged(pod), EnqueueClaims);
        Resync(pods, EnqueuePod);
        EnqueueOnChange(claims);
        claims.AddHandler(ClaimChanged, (_, claim) => ClaimChanged(claim), ClaimChanged);
        templates.AddHandler(template => EnqueuePods(ByTemplate, template.Key));
    }

    private ResourceClient<ResourceClaim> Claims => Client.Resource<ResourceClaim>();

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            if (key.StartsWith(PodPrefix, StringComparison.Ordinal)) await SyncPodAsync(key[PodPrefix.Length..], cancellationToken);
            else if (_claims.Get(key) is { } claim) await SyncClaimAsync(claim, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // The cache is behind. The event of the deletion enqueues what depends on the object.
        }
    }

    private async Task SyncClaimAsync(ResourceClaim claim, CancellationToken cancellationToken)
    {
        List<ResourceClaimConsumerReference> remaining = [];
        foreach (var consumer in claim.Status?.ReservedFor ?? [])
        {
            if (await IsActiveAsync(claim.Namespace, consumer, cancellationToken)) remaining.Add(consumer);
        }

        var released = ResourceClaimPlan.Release(claim, remaining);
        if (released is not null) claim = await Claims.UpdateStatusAsync(claim with { Status = released }, cancellationToken);
        if (remaining.Count > 0) return;

        // Other unallocated claims keep the finalizer, because the scheduler adds it just before it allocates.
        if ((released is not null || claim.IsBeingDeleted) && claim.Status?.Allocation is null && ResourceClaimPlan.HasFinalizer(claim))
        {
            var metadata = claim.Metadata! with { Finalizers = [.. claim.Metadata.Finalizers!.Where(f => f != DeviceClaims.Finalizer)] };
            await Claims.UpdateFinalizerAsync(claim with { Metadata = metadata }, DeviceClaims.Finalizer, cancellationToken);
        }

        // The garbage collector deletes the claims of pods that are gone.
        if (!claim.IsBeingDeleted && OwnerOf(claim) is { } owner && ResourceClaimPlan.IsDone(owner))
            await Claims.DeleteAsync(claim.Namespace, claim.Name,
                new DeleteOptions { Preconditions = new Preconditions { Uid = claim.Uid } }, cancellationToken);
    }

    /// <summary>Asks the API server about a pod that is not in the cache, because the scheduler may have seen it first.</summary>
    private async Task<bool> IsActiveAsync(string ns, ResourceClaimConsumerReference consumer, CancellationToken cancellationToken)
    {
        if (!DeviceClaims.IsPod(consumer)) return true;
        var pod = _pods.Get(ns, consumer.Name);
        if (pod?.Uid != consumer.Uid) pod = await Client.Resource<Pod>().FindAsync(ns, consumer.Name, cancellationToken);
        return pod is not null && pod.Uid == consumer.Uid && !ResourceClaimPlan.IsDone(pod);
    }

    private Pod? OwnerOf(ResourceClaim claim) =>
        claim.ControllerRef is { } owner && _pods.Get(claim.Namespace, owner.Name) is { } pod && pod.Uid == owner.Uid ? pod : null;

    private static IEnumerable<string> Keys(Pod pod, IEnumerable<string?> names) =>
        names.OfType<string>().Distinct().Select(name => $"{pod.Namespace}/{name}");

    private void PodChanged(Pod pod)
    {
        if (ResourceClaimPlan.IsDone(pod)) EnqueueClaims(pod);
        else EnqueuePod(pod);
    }

    private void ClaimChanged(ResourceClaim claim) => EnqueuePods(ByClaim, claim.Key);

    private void EnqueueClaims(Pod pod)
    {
        foreach (var claim in _claims.ByIndex(ByConsumer, pod.Uid).Concat(_claims.OwnedBy(pod))) Queue.Add(claim.Key);
    }

    private void EnqueuePods(string index, string key)
    {
        foreach (var pod in _pods.ByIndex(index, key)) EnqueuePod(pod);
    }

    private void EnqueuePod(Pod pod)
    {
        if (pod is { Spec.ResourceClaims.Count: > 0, IsActive: true } && (WithoutClaim(pod).Any() || ToReserve(pod).Any()))
            Queue.Add(PodPrefix + pod.Key);
    }
}
