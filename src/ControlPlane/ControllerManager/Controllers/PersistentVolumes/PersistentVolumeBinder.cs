using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;

/// <summary>Binds persistent volume claims to volumes. Its queue has claims (<c>namespace/name</c>) and volumes (<c>name</c>).
/// The claims of a namespace are bound one at a time, because they would all choose the same volume. If claims of different namespaces
/// do, one of them gets a conflict and chooses again (see <see cref="BindingPlan.Bind"/>).</summary>
public sealed class PersistentVolumeBinder : KeyedController
{
    /// <summary>Events expire after an hour. A claim that is still pending then needs a new one that says why.</summary>
    private static readonly TimeSpan ExplainAgain = TimeSpan.FromMinutes(50);

    /// <summary>Indexes claims by the volume that they name, or else by what they wait for: a class and the selected node.</summary>
    private const string Waiting = "waiting";

    /// <summary>Indexes volumes by the key of the claim that they name.</summary>
    private const string Claim = "claim";

    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;
    private readonly ILister<Pod> _pods;
    private readonly ClaimPlan _plan;

    public PersistentVolumeBinder(ControllerContext context)
        : base(context, "persistentvolume-controller", workers: ReconcileLoop.OnePerGroup)
    {
        var (claims, volumes, classes) = (Watch<PersistentVolumeClaim>(), Watch<PersistentVolume>(), Watch<StorageClass>());
        var pods = Watch<Pod>().IndexByClaim();
        (_claims, _volumes, _pods) = (claims.Lister, volumes.Lister, pods.Lister);
        var nodes = Watch<Node>();
        _plan = new ClaimPlan(_volumes, classes.Lister, nodes.Lister,
            claim => [.. _pods.UsersOf(claim).Where(IsWaiting).Select(p => p.Name).Order(StringComparer.Ordinal)]);
        pods.AddHandler(EnqueueUnboundClaims);
        claims.AddIndex(Waiting, WaitsFor);
        volumes.AddIndex(Claim, v => ClaimOf(v) is { } claim ? [claim] : []);
        EnqueueOnChange(claims);
        EnqueueOnChange(volumes);
        claims.AddHandler(EnqueueVolumes, (_, claim) => EnqueueVolumes(claim), EnqueueVolumes);
        volumes.AddHandler(EnqueueClaims, (_, volume) => EnqueueClaims(volume), EnqueueClaims);
        classes.AddHandler(EnqueueClaims, (_, storageClass) => EnqueueClaims(storageClass));
        nodes.AddHandler(deleted: node => EnqueueWaiting("node/" + node.Name));
    }

    protected override Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_claims.Get(key) is { } claim) return ReconcileAsync(claim, cancellationToken);
        if (_volumes.Get(key) is not { } volume) return Task.CompletedTask;

        // A volume that has lost its reference to a bound claim must not become available: another claim would get the data.
        return volume.Spec?.ClaimRef is null && BoundClaimOf(volume) is { } owner
            ? ReconcileAsync(owner, cancellationToken)
            : ReconcileAsync(volume, cancellationToken);
    }

    protected override string NamespaceOf(string key) => base.NamespaceOf(key) is { Length: > 0 } ns ? ns : _volumes.GroupOf(key);

    private PersistentVolumeClaim? BoundClaimOf(PersistentVolume volume) =>
        _claims.ByIndex(Waiting, "volume/" + volume.Name).FirstOrDefault(c => c.IsFullyBound && c.Status?.Phase == "Bound");

    private static IEnumerable<string> WaitsFor(PersistentVolumeClaim claim) => string.IsNullOrEmpty(claim.Spec?.VolumeName)
        ? ["class/" + claim.StorageClass, "node/" + claim.Annotations.GetValueOrDefault(VolumeAnnotations.SelectedNode)]
        : ["volume/" + claim.Spec.VolumeName];

    private static string? ClaimOf(PersistentVolume volume) =>
        volume.Spec?.ClaimRef is { } claim ? $"{claim.Namespace}/{claim.Name}" : null;

    private static bool IsWaiting(Pod pod) => string.IsNullOrEmpty(pod.Spec?.NodeName) && !pod.IsTerminal;

    private void EnqueueUnboundClaims(Pod pod)
    {
        foreach (var used in IsWaiting(pod) ? PodClaim.Of(pod) : [])
        {
            if (_claims.Get(pod.Namespace, used.Name) is { IsFullyBound: false } claim) Queue.Add(claim.Key);
        }
    }

    private void EnqueueVolumes(PersistentVolumeClaim claim)
    {
        foreach (var volume in _volumes.ByIndex(Claim, claim.Key)) Queue.Add(volume.Key);
    }

    private void EnqueueClaims(PersistentVolume volume)
    {
        EnqueueWaiting("volume/" + volume.Name);
        if (ClaimOf(volume) is { } reserved) Queue.Add(reserved);
        else EnqueueWaiting("class/" + volume.StorageClass);
    }

    private void EnqueueClaims(StorageClass storageClass)
    {
        EnqueueWaiting("class/" + storageClass.Name);
        if (storageClass.IsDefault) EnqueueWaiting("class/");
    }

    private void EnqueueWaiting(string what)
    {
        foreach (var claim in _claims.ByIndex(Waiting, what)) Queue.Add(claim.Key);
    }

    private async Task ReconcileAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken)
    {
        var plan = _plan.For(claim);

        // The cache of volumes can be behind that of claims. The volume's event then enqueues the claim again.
        if (plan.ClaimStatus?.Status?.Phase == ClaimPlan.Lost && claim.Spec?.VolumeName is { Length: > 0 } name
            && _volumes.Get(name) is null && await Client.Resource<PersistentVolume>().FindAsync(null, name, cancellationToken) is not null)
            return;
        await ApplyAsync(plan, claim, cancellationToken);
        if (plan.Event is not null) EnqueueAfter(claim.Key, ExplainAgain);
    }

    private async Task ReconcileAsync(PersistentVolume volume, CancellationToken cancellationToken)
    {
        var claim = volume.Spec?.ClaimRef is { Uid.Length: > 0 } reference ? _claims.Get(reference.Namespace, reference.Name ?? "") : null;
        if (claim is null || !volume.IsReservedFor(claim)) claim = await FindClaimAsync(volume, cancellationToken);
        await ApplyAsync(VolumePlan.For(volume, claim), volume, cancellationToken);
    }

    /// <summary>Asks the API server for the claim of a volume before its data is given up, because the cache can be behind.</summary>
    private async Task<PersistentVolumeClaim?> FindClaimAsync(PersistentVolume volume, CancellationToken cancellationToken)
    {
        if (volume.Spec?.ClaimRef is not { Uid.Length: > 0, Name: { } name } reference
            || volume.Status?.Phase is VolumePhase.Released or VolumePhase.Failed)
            return null;
        var claim = await Client.Resource<PersistentVolumeClaim>().FindAsync(reference.Namespace, name, cancellationToken);
        return claim is not null && volume.IsReservedFor(claim) ? claim : null;
    }

    private async Task ApplyAsync(BindingPlan plan, IKubeObject about, CancellationToken cancellationToken)
    {
        var (volumes, claims) = (Client.Resource<PersistentVolume>(), Client.Resource<PersistentVolumeClaim>());
        var volume = plan.Volume is null ? null : await volumes.UpdateAsync(plan.Volume, cancellationToken);
        if (plan.VolumeStatus is { } phase)
            await volumes.UpdateStatusAsync((volume ?? phase) with { Status = phase.Status }, cancellationToken);
        var claim = plan.Claim is null ? null : await claims.UpdateAsync(plan.Claim, cancellationToken);
        // If a webhook has changed the volume name, leave the claim pending so that the new volume is checked.
        if (plan.ClaimStatus is { } status && claim?.Spec?.VolumeName == plan.Claim?.Spec?.VolumeName)
            await claims.UpdateStatusAsync((claim ?? status) with { Status = status.Status }, cancellationToken);
        if (plan.Event is { } e) Events.Event(about, e.Type, e.Reason, e.Message);
    }
}
