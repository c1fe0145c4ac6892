using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>Writes the pods of StatefulSets and their volume claims, and records an event for each write.</summary>
internal sealed class StatefulPodWriter(KubeClient client, IEventRecorder events, ILister<PersistentVolumeClaim> cachedClaims)
{
    private readonly ResourceClient<Pod> _pods = client.Resource<Pod>();
    private readonly ResourceClient<PersistentVolumeClaim> _claims = client.Resource<PersistentVolumeClaim>();

    /// <summary>Creates the claims first. It does nothing while the claim of an earlier pod waits for the garbage collector.</summary>
    public async Task CreateAsync(StatefulSet set, Pod pod, CancellationToken cancellationToken)
    {
        if (CachedClaims(set, pod).Any(claim => ClaimRetention.IsStale(set, pod, claim))) return;
        await RecordAsync("Create", set, pod, async () =>
        {
            await CreateClaimsAsync(set, pod, cancellationToken);
            OwnerSelector.RequireMatch(set.Spec?.Selector, pod);
            await _pods.CreateAsync(pod, cancellationToken);
        });
        await CorrectOwnersAsync(set, pod, CachedClaims(set, pod), cancellationToken);
    }

    public Task DeleteAsync(StatefulSet set, Pod pod, CancellationToken cancellationToken) => RecordAsync("Delete", set, pod, async () =>
    {
        try
        {
            var options = new DeleteOptions { Preconditions = new Preconditions { Uid = pod.Uid } };
            await _pods.DeleteAsync(pod.Namespace, pod.Name, options, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It was deleted, or replaced by a new pod.
        }
    });

    /// <summary>For a pending pod, whose claim may have been deleted after the pod was created.</summary>
    public async Task CreateMissingClaimsAsync(StatefulSet set, Pod pod, CancellationToken cancellationToken)
    {
        await CreateClaimsAsync(set, pod, cancellationToken);
        await CorrectOwnersAsync(set, pod, CachedClaims(set, pod), cancellationToken);
    }

    /// <summary>Corrects the labels and volumes of a pod, and the owners of its claims. The API server refuses a change of the volumes, so
    /// an adopted pod without its claims stops the set until the pod is deleted.</summary>
    public async Task VerifyAsync(StatefulSet set, Pod pod, CancellationToken cancellationToken)
    {
        var hasStorage = StatefulPods.HasStorage(set, pod);
        var isIntact = hasStorage && pod.Labels.GetValueOrDefault(StatefulPods.NameLabel) == pod.Name;
        var claims = CachedClaims(set, pod);
        if (isIntact && !HaveWrongOwners(set, pod, claims)) return;
        await RecordAsync("Update", set, pod, async () =>
        {
            if (!hasStorage) await CreateClaimsAsync(set, pod, cancellationToken);
            if (HaveWrongOwners(set, pod, claims)) await CorrectOwnersAsync(set, pod, claims, cancellationToken);
            if (isIntact) return;
            // A pod from the cache lacks some members, so it cannot be written back.
            if (await _pods.FindAsync(pod.Namespace, pod.Name, cancellationToken) is not { } whole || whole.Uid != pod.Uid) return;
            await _pods.UpdateAsync(StatefulPods.WithIdentity(set, hasStorage ? whole : StatefulPods.WithStorage(set, whole)),
                cancellationToken);
        });
    }

    /// <summary>Corrects the claims that would be deleted against the retention policy.</summary>
    /// <returns>Whether a claim has changed, so that the cache is out of date.</returns>
    public async Task<bool> ProtectClaimsAsync(StatefulSet set, IEnumerable<Pod> pods, CancellationToken cancellationToken)
    {
        var hasChanged = false;
        foreach (var pod in pods.Where(p => StatefulPods.OrdinalOf(set, p) is not null))
        {
            var claims = CachedClaims(set, pod).FindAll(claim => ClaimRetention.IsAtRisk(set, pod, claim));
            if (!HaveWrongOwners(set, pod, claims)) continue;
            // Kubernetes records an event only when it verifies a running pod that the set wants.
            var isRecorded = pod.Phase == PodPhase.Running && StatefulPods.IsWanted(set, StatefulPods.OrdinalOf(set, pod)!.Value);
            await (isRecorded ? RecordAsync("Update", set, pod, CorrectAsync) : CorrectAsync());

            async Task CorrectAsync() => hasChanged |= await CorrectOwnersAsync(set, pod, claims, cancellationToken);
        }

        return hasChanged || await ReleaseClaimsWithoutPodsAsync(set, cancellationToken);
    }

    /// <summary>Corrects the owners of the claims of a pod that is scaled away.</summary>
    /// <param name="isLastChance">Whether the pod is deleted next. The cache may be out of date, so it is not used then.</param>
    public async Task CondemnAsync(StatefulSet set, Pod pod, bool isLastChance, CancellationToken cancellationToken)
    {
        var claims = new List<PersistentVolumeClaim>();
        foreach (var wanted in StatefulPods.ClaimsFor(set, pod))
        {
            var claim = isLastChance
                ? await _claims.FindAsync(wanted.Namespace, wanted.Name, cancellationToken)
                : cachedClaims.Get(wanted.Key);
            if (claim is not null) claims.Add(claim);
        }

        if (HaveWrongOwners(set, pod, claims)) await CorrectOwnersAsync(set, pod, claims, cancellationToken);
    }

    private static bool HaveWrongOwners(StatefulSet set, Pod pod, List<PersistentVolumeClaim> claims) =>
        claims.Exists(claim => ClaimRetention.Correct(set, pod, claim) is not null);

    private List<PersistentVolumeClaim> CachedClaims(StatefulSet set, Pod pod) =>
        [.. StatefulPods.ClaimsFor(set, pod).Select(claim => cachedClaims.Get(claim.Key)).OfType<PersistentVolumeClaim>()];

    /// <summary>Tries all missing claims before it throws.</summary>
    private async Task CreateClaimsAsync(StatefulSet set, Pod pod, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        foreach (var claim in StatefulPods.ClaimsFor(set, pod))
        {
            var cached = cachedClaims.Get(claim.Key);
            if (cached is { IsBeingDeleted: true }) problems.Add($"pvc {claim.Name} is being deleted");
            if (cached is null && await TryCreateClaimAsync(set, pod, claim, cancellationToken) is { } refusal)
                problems.Add($"failed to create PVC {claim.Name}: {refusal}");
        }

        if (problems.Count > 0) throw ApiErrors.BadRequest(problems.Count == 1 ? problems[0] : $"[{string.Join(", ", problems)}]");
    }

    /// <returns>Why the claim was refused, or null.</returns>
    private async Task<string?> TryCreateClaimAsync(StatefulSet set, Pod pod, PersistentVolumeClaim claim,
        CancellationToken cancellationToken)
    {
        try
        {
            await _claims.CreateAsync(ClaimRetention.Correct(set, pod, claim) ?? claim, cancellationToken);
            events.Event(set, "Normal", "SuccessfulCreate", $"Create Claim {claim.Name} Pod {pod.Name} in StatefulSet {set.Name} success");
            return null;
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // It is only missing from the cache.
            return null;
        }
        catch (StatusException e) when (!e.IsNamespaceTerminating)
        {
            events.Event(set, "Warning", "FailedCreate",
                $"Create Claim {claim.Name} for Pod {pod.Name} in StatefulSet {set.Name} failed error: {e.Message}");
            return e.Message;
        }
    }

    /// <summary>The claim of a pod that was scaled away keeps the owner that it had when the policy was Delete.</summary>
    private async Task<bool> ReleaseClaimsWithoutPodsAsync(StatefulSet set, CancellationToken cancellationToken)
    {
        if (set.Spec?.PersistentVolumeClaimRetentionPolicy?.WhenDeleted == "Delete") return false;
        var hasChanged = false;
        var owned = cachedClaims.InNamespace(set.Namespace).Where(claim => claim.ControllerRef?.Uid == set.Uid);
        foreach (var claim in owned.Where(claim => StatefulPods.MayUse(set, claim)).ToList())
        {
            var owners = claim.Metadata!.OwnerReferences!.Where(owner => owner.Uid != set.Uid).ToList();
            var released = claim with { Metadata = claim.Metadata with { OwnerReferences = owners } };
            var stored = await _claims.UpdateAsync(released, cancellationToken);
            hasChanged |= stored.Metadata?.ResourceVersion != claim.Metadata.ResourceVersion;
        }

        return hasChanged;
    }

    /// <returns>Whether a claim has changed. It has not if a webhook restores its owners.</returns>
    private async Task<bool> CorrectOwnersAsync(StatefulSet set, Pod pod, List<PersistentVolumeClaim> claims,
        CancellationToken cancellationToken)
    {
        var hasChanged = false;
        foreach (var claim in claims)
        {
            // The misspelling is that of Kubernetes, and people search for it.
            if (ClaimRetention.HasUnexpectedController(set, pod, claim))
                events.Event(set, "Warning", "ConflictingController", $"PersistentVolumeClaim {claim.Name} has a conflicting "
                    + "OwnerReference that acts as a manging controller, the retention policy is ignored for this claim");
            if (ClaimRetention.Correct(set, pod, claim) is not { } corrected) continue;
            await RequireUnchangedAsync(set, cancellationToken);
            var stored = await _claims.UpdateAsync(corrected, cancellationToken);
            hasChanged |= stored.Metadata?.ResourceVersion != claim.Metadata?.ResourceVersion;
        }

        return hasChanged;
    }

    /// <summary>A claim that was just orphaned must not get its owner back, or it would be deleted with the set.</summary>
    private async Task RequireUnchangedAsync(StatefulSet set, CancellationToken cancellationToken)
    {
        var latest = await client.Resource<StatefulSet>().FindAsync(set.Namespace, set.Name, cancellationToken);
        if (latest is not { IsBeingDeleted: false } || latest.Uid != set.Uid || latest.Metadata?.Generation != set.Metadata?.Generation)
            throw ApiErrors.Conflict(new GroupResource("apps", "statefulsets"), set.Name);
    }

    /// <summary>A name that is taken and a conflict are tried again without an event, because a stale cache can cause them.</summary>
    private async Task RecordAsync(string verb, StatefulSet set, Pod pod, Func<Task> write)
    {
        try
        {
            await write();
            events.Event(set, "Normal", $"Successful{verb}", $"{verb} Pod {pod.Name} in StatefulSet {set.Name} successful");
        }
        catch (StatusException e) when (e is { IsNamespaceTerminating: false, IsAlreadyExists: false, IsConflict: false })
        {
            events.Event(set, "Warning", $"Failed{verb}", $"{verb} Pod {pod.Name} in StatefulSet {set.Name} failed error: {e.Message}");
            throw;
        }
    }
}
