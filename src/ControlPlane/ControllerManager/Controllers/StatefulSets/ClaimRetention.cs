using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>Follows <c>persistentVolumeClaimRetentionPolicy</c>. A claim that is to be deleted with the StatefulSet, or with a pod that is
/// scaled away, is owned by it, so that the garbage collector deletes it.</summary>
public static class ClaimRetention
{
    private const string Delete = "Delete";

    /// <summary>The claim with the right owners, or null if it has them. A claim of an earlier set or pod of the same name is left to the
    /// garbage collector.</summary>
    /// <param name="pod">The pod that uses the claim. It has no uid if it does not exist yet.</param>
    public static PersistentVolumeClaim? Correct(StatefulSet set, Pod pod, PersistentVolumeClaim claim)
    {
        if (HasStaleOwner(claim, set) || HasStaleOwner(claim, pod)) return null;
        var policy = set.Spec?.PersistentVolumeClaimRetentionPolicy;
        var current = claim.Metadata?.OwnerReferences ?? [];
        var owners = current.Where(r => r.Uid != set.Uid && r.Uid != pod.Uid).ToList();

        // An object can have only one controller. A claim that belongs to another one is not deleted with this set.
        if (!owners.Exists(r => r.Controller == true))
        {
            if (IsDeletedWithPod(set, pod)) owners.Add(ControllerReference.To(pod));
            else if (policy?.WhenDeleted == Delete) owners.Add(ControllerReference.To(set));
        }

        return owners.Select(r => (r.Uid, r.Controller)).ToHashSet().SetEquals(current.Select(r => (r.Uid, r.Controller)))
            ? null
            : claim with { Metadata = (claim.Metadata ?? new ObjectMeta()) with { OwnerReferences = owners } };
    }

    /// <summary>Whether the claim would be deleted with the set or the pod, although the policy says to keep it.</summary>
    public static bool IsAtRisk(StatefulSet set, Pod pod, PersistentVolumeClaim claim)
    {
        var owners = claim.Metadata?.OwnerReferences ?? [];
        var isKeptWithoutSet = set.Spec?.PersistentVolumeClaimRetentionPolicy?.WhenDeleted != Delete;
        var hasWrongSet = isKeptWithoutSet && owners.Any(r => r.Uid == set.Uid);
        var hasWrongPod = owners.Any(r => r.Uid == pod.Uid) && !IsDeletedWithPod(set, pod);
        return hasWrongSet || hasWrongPod;
    }

    /// <summary>Whether the policy may ask for a deletion that cannot happen, because the claim belongs to something else.</summary>
    public static bool HasUnexpectedController(StatefulSet set, Pod pod, PersistentVolumeClaim claim)
    {
        if (set.Spec?.PersistentVolumeClaimRetentionPolicy is not ({ WhenDeleted: Delete } or { WhenScaled: Delete })) return false;
        if (HasStaleOwner(claim, set) || HasStaleOwner(claim, pod)) return true;
        return claim.ControllerRef is { } owner && owner.Uid != set.Uid && owner.Uid != pod.Uid;
    }

    /// <summary>Whether the claim is about to be deleted, because an earlier pod was scaled away. The new pod must not get it.</summary>
    public static bool IsStale(StatefulSet set, Pod pod, PersistentVolumeClaim claim) =>
        set.Spec?.PersistentVolumeClaimRetentionPolicy?.WhenScaled == Delete && HasStaleOwner(claim, pod);

    private static bool IsDeletedWithPod(StatefulSet set, Pod pod) =>
        set.Spec?.PersistentVolumeClaimRetentionPolicy?.WhenScaled == Delete
        && !StatefulPods.IsWanted(set, StatefulPods.OrdinalOf(set, pod)!.Value);

    private static bool HasStaleOwner(PersistentVolumeClaim claim, IKubeObject owner)
    {
        if (claim.Metadata?.OwnerReferences is not { Count: > 0 } references) return false;
        var own = ControllerReference.To(owner);
        return references.Any(r => (r.ApiVersion, r.Kind, r.Name) == (own.ApiVersion, own.Kind, own.Name) && r.Uid != own.Uid);
    }
}
