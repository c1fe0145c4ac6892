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

    /// <summary>The owners that a claim should have.</summary>
    /// <param name="pod">The pod that uses the claim, or null if it does not exist yet.</param>
    /// <param name="current">The owners that the claim has. Those of other kinds are kept.</param>
    public static IReadOnlyList<OwnerReference> OwnersOf(StatefulSet set, int ordinal, Pod? pod, IReadOnlyList<OwnerReference>? current)
    {
        var policy = set.Spec?.PersistentVolumeClaimRetentionPolicy;
        var others = (current ?? []).Where(r => r.Uid != set.Uid && r.Uid != pod?.Uid).ToList();
        IKubeObject? owner = policy?.WhenScaled == Delete && pod is not null && !StatefulPods.IsWanted(set, ordinal) ? pod
            : policy?.WhenDeleted == Delete ? set : null;

        // An object can have only one controller. A claim that belongs to another one is not deleted with this set.
        return owner is null || others.Any(r => r.Controller == true) ? others : [.. others, ControllerReference.To(owner)];
    }

    /// <summary>Whether the policy may ask for a deletion that cannot happen, because the claim has another controller.</summary>
    public static bool HasOtherController(StatefulSet set, Pod pod, PersistentVolumeClaim claim) =>
        set.Spec?.PersistentVolumeClaimRetentionPolicy is { WhenDeleted: Delete } or { WhenScaled: Delete }
        && claim.ControllerRef is { } owner && owner.Uid != set.Uid && owner.Uid != pod.Uid;

    /// <summary>The claim with the right owners, or null if it has them.</summary>
    public static PersistentVolumeClaim? Correct(StatefulSet set, int ordinal, Pod pod, PersistentVolumeClaim claim)
    {
        var current = claim.Metadata?.OwnerReferences ?? [];
        var owners = OwnersOf(set, ordinal, pod, current);
        return owners.Select(r => (r.Uid, r.Controller)).ToHashSet().SetEquals(current.Select(r => (r.Uid, r.Controller)))
            ? null
            : claim with { Metadata = (claim.Metadata ?? new ObjectMeta()) with { OwnerReferences = owners } };
    }

    /// <summary>Whether the claim is being deleted, or will be because its pod was scaled away. A new pod must not get it.</summary>
    public static bool IsGoing(PersistentVolumeClaim claim, string pod) => claim.IsBeingDeleted
        || claim.Metadata?.OwnerReferences?.Any(r => r.Kind == "Pod" && r.Name == pod) == true;
}
