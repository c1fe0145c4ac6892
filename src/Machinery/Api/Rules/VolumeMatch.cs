using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Which persistent volumes fit a claim. The scheduler also checks that the node of the pod can reach them.</summary>
public static class VolumeMatch
{
    private const string Storage = "storage";

    extension(PersistentVolumeClaim claim)
    {
        /// <summary>The name of the claim's class. It is empty if the claim wants a volume without a class.</summary>
        public string StorageClass => claim.Annotations.GetValueOrDefault(VolumeAnnotations.StorageClassBeta)
            ?? claim.Spec?.StorageClassName ?? "";

        public Quantity RequestedStorage => claim.Spec?.Resources?.Requests?.GetValueOrDefault(Storage) ?? Quantity.Zero;

        /// <summary>Whether the binder has bound the claim to the volume that it names.</summary>
        public bool IsFullyBound =>
            !string.IsNullOrEmpty(claim.Spec?.VolumeName) && claim.Annotations.ContainsKey(VolumeAnnotations.BindCompleted);
    }

    extension(PersistentVolume volume)
    {
        /// <summary>The name of the class, or empty.</summary>
        public string StorageClass => volume.Annotations.GetValueOrDefault(VolumeAnnotations.StorageClassBeta)
            ?? volume.Spec?.StorageClassName ?? "";

        public Quantity StorageCapacity => volume.Spec?.Capacity?.GetValueOrDefault(Storage) ?? Quantity.Zero;

        /// <summary>Whether a provisioner has created the volume.</summary>
        public bool IsProvisioned => volume.Annotations.ContainsKey(VolumeAnnotations.ProvisionedBy);

        /// <summary>Whether our provisioner has created the volume for this claim, and not for an earlier one. This includes every volume
        /// that a stolen node can reserve for the claim: the policy <c>mk-local-provisioner</c> enforces the annotation and the name.
        /// </summary>
        public bool IsProvisionedFor(PersistentVolumeClaim claim) =>
            volume.Annotations.GetValueOrDefault(VolumeAnnotations.ProvisionedBy) == VolumeAnnotations.LocalProvisioner
            && volume.Name.StartsWith($"pvc-{claim.Uid}", StringComparison.Ordinal);

        /// <summary>
        /// Whether the volume names this claim. A reference without a UID was written by a user, for any claim of that name.
        /// </summary>
        public bool IsReservedFor(PersistentVolumeClaim claim) => volume.Spec?.ClaimRef is { } reserved
            && reserved.Name == claim.Name && reserved.Namespace == claim.Namespace
            && (string.IsNullOrEmpty(reserved.Uid) || reserved.Uid == claim.Uid);

        /// <summary>Whether the volume's node affinity, if it has one, allows the node.</summary>
        public bool IsReachableFrom(Node node) =>
            volume.Spec?.NodeAffinity?.Required is not { } required || required.NodeSelectorTerms.Any(t => t.Matches(node));
    }

    /// <summary>The volume that is reserved for the claim, or the available volume that fits best, or null.</summary>
    public static PersistentVolume? Find(PersistentVolumeClaim claim, IReadOnlyCollection<PersistentVolume> volumes) =>
        Candidates(claim, volumes).FirstOrDefault();

    /// <summary>Only the volume that is reserved for the claim, or else the available volumes that fit, the best first.</summary>
    public static IEnumerable<PersistentVolume> Candidates(PersistentVolumeClaim claim, IReadOnlyCollection<PersistentVolume> volumes) =>
        FindReserved(claim, volumes) is { } reserved ? [reserved] : Available(claim, volumes);

    /// <summary>The volume that names the claim and can hold what it requests, or null.</summary>
    public static PersistentVolume? FindReserved(PersistentVolumeClaim claim, IEnumerable<PersistentVolume> volumes) =>
        volumes.FirstOrDefault(v => v.IsReservedFor(claim) && WhyUnsuitable(claim, v, anyClass: true) is null);

    /// <summary>Why a claim cannot use a volume, in the words of Kubernetes' events; null if it can.</summary>
    /// <param name="anyClass">Whether the classes may differ, as they may if the volume names the claim.</param>
    public static string? WhyUnsuitable(PersistentVolumeClaim claim, PersistentVolume volume, bool anyClass = false)
    {
        if (volume.IsBeingDeleted) return $"the volume is marked for deletion \"{volume.Name}\"";
        if (volume.StorageCapacity < claim.RequestedStorage) return "requested PV is too small";
        if (!anyClass && volume.StorageClass != claim.StorageClass) return "storageClassName does not match";
        if (!anyClass && (volume.Spec?.VolumeAttributesClassName ?? "") != (claim.Spec?.VolumeAttributesClassName ?? ""))
            return "volumeAttributesClassName does not match";
        if ((volume.Spec?.VolumeMode ?? "Filesystem") != (claim.Spec?.VolumeMode ?? "Filesystem")) return "incompatible volumeMode";
        return (claim.Spec?.AccessModes ?? []).Except(volume.Spec?.AccessModes ?? []).Any() ? "incompatible accessMode" : null;
    }

    /// <summary>Sorted by the number of access modes, and then by capacity.</summary>
    private static IEnumerable<PersistentVolume> Available(PersistentVolumeClaim claim, IEnumerable<PersistentVolume> volumes)
    {
        var selector = claim.Spec?.Selector is { } wanted ? Selector.From(wanted) : Selector.Everything;
        return volumes
            .Where(v => v.Spec?.ClaimRef is null && v.Status?.Phase == "Available")
            .Where(v => WhyUnsuitable(claim, v) is null && selector.Matches(v.Labels))
            .OrderBy(v => v.Spec?.AccessModes?.Distinct().Count())
            .ThenBy(v => v.StorageCapacity)
            .ThenBy(v => v.Name, StringComparer.Ordinal);
    }
}
