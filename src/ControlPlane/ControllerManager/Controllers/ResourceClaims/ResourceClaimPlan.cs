using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceClaims;

/// <summary>The decisions of the <see cref="ResourceClaimController"/>.</summary>
internal static class ResourceClaimPlan
{
    private const string Alphabet = "bcdfghjklmnpqrstvwxz2456789";
    private const int MaxPrefixLength = 57;
    private const int SuffixLength = 5;

    /// <summary>Whether the pod will never use its devices again. A deleted pod on a node may still be running.</summary>
    public static bool IsDone(Pod pod) => pod.IsTerminal || (pod.IsBeingDeleted && string.IsNullOrEmpty(pod.Spec?.NodeName));

    /// <summary>Unlike Kubernetes, the suffix of the name is derived from the pod's UID. A creation that is repeated after a lost
    /// response, or by a new leader, then cannot result in a second claim.</summary>
    /// <param name="collisions">How many names were taken by other claims.</param>
    public static ResourceClaim FromTemplate(Pod pod, string entry, ResourceClaimTemplate template, int collisions)
    {
        var prefix = Prefix(pod.Name, entry);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{pod.Uid}/{entry}/{collisions}"));
        var annotations = template.Spec?.Metadata?.Annotations?.ToDictionary(StringComparer.Ordinal) ?? [];
        annotations[DeviceClaims.PodClaimAnnotation] = entry;
        return new ResourceClaim
        {
            Metadata = new ObjectMeta
            {
                Name = prefix + string.Concat(hash.Take(SuffixLength).Select(b => Alphabet[b % Alphabet.Length])),
                GenerateName = prefix,
                Namespace = pod.Namespace,
                Labels = template.Spec?.Metadata?.Labels,
                Annotations = annotations,
                // The claim is freed only when the pod is gone, so a foreground deletion of the pod must not wait for it.
                OwnerReferences = [ControllerReference.To(pod) with { BlockOwnerDeletion = null }],
            },
            Spec = template.Spec?.Spec,
        };
    }

    public static bool IsGeneratedFor(ResourceClaim claim, Pod pod, string entry) =>
        DeviceClaims.IsOwnedBy(claim, pod) && claim.Annotations.GetValueOrDefault(DeviceClaims.PodClaimAnnotation) == entry;

    /// <summary>A pod that was bound without the scheduler can use a claim that is already allocated.</summary>
    public static bool NeedsReservation(ResourceClaim claim, Pod pod) => !string.IsNullOrEmpty(pod.Spec?.NodeName)
        && claim is { IsBeingDeleted: false, Status: { Allocation: not null } status }
        && (status.ReservedFor?.Count ?? 0) < DeviceClaims.MaxConsumers && !DeviceClaims.IsReservedFor(claim, pod);

    /// <summary>The status with only these consumers, or null if nothing changes. The devices are freed when the last consumer goes, or
    /// when an unused claim is deleted. A claim without the finalizer was not allocated by a scheduler, and keeps them.</summary>
    public static ResourceClaimStatus? Release(ResourceClaim claim, IReadOnlyList<ResourceClaimConsumerReference> remaining)
    {
        if (claim.Status is not { } status) return null;
        var shrinks = remaining.Count < status.ReservedFor?.Count;
        if (remaining.Count == 0 && HasFinalizer(claim) && status.Allocation is not null && (shrinks || claim.IsBeingDeleted))
            return status with { ReservedFor = null, Allocation = null, Devices = null };
        return shrinks ? status with { ReservedFor = remaining.Count == 0 ? null : remaining } : null;
    }

    public static bool HasFinalizer(ResourceClaim claim) => claim.Metadata?.Finalizers?.Contains(DeviceClaims.Finalizer) == true;

    /// <summary>Shortens both names in proportion if they are too long.</summary>
    private static string Prefix(string pod, string entry)
    {
        var whole = $"{pod}-{entry}-";
        return whole.Length <= MaxPrefixLength ? whole : $"{Shorten(pod)}-{Shorten(entry)}";

        string Shorten(string name) => name[..Math.Max(1, name.Length * MaxPrefixLength / whole.Length)].TrimEnd('.');
    }
}
