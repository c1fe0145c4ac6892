using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>How pods and ResourceClaims refer to each other. A pod's claims are in its namespace.</summary>
public static class DeviceClaims
{
    /// <summary>The scheduler adds it before it allocates a claim, and the controller removes it after it has freed the claim.</summary>
    public const string Finalizer = "resource.kubernetes.io/delete-protection";

    /// <summary>On a claim made from a template: the name of the entry in the pod's <c>spec.resourceClaims</c>.</summary>
    public const string PodClaimAnnotation = "resource.kubernetes.io/pod-claim-name";

    /// <summary>Is <c>true</c> on the claim that the scheduler creates for the extended resources of a pod.</summary>
    public const string ExtendedResourceAnnotation = "resource.kubernetes.io/extended-resource-claim";

    /// <summary>The most entries in <c>status.reservedFor</c>.</summary>
    public const int MaxConsumers = 256;

    /// <summary>Finds the claim of an entry in <c>spec.resourceClaims</c>. One that was made from a template must also pass
    /// <see cref="IsOwnedBy"/>.</summary>
    /// <param name="name">Null if the pod's status says that the entry needs no claim.</param>
    /// <returns>False if the claim has yet to be created from its template.</returns>
    public static bool TryGetName(Pod pod, PodResourceClaim entry, out string? name)
    {
        name = entry.ResourceClaimName;
        if (name is not null) return true;
        var status = pod.Status?.ResourceClaimStatuses?.FirstOrDefault(s => s.Name == entry.Name);
        name = status?.ResourceClaimName;
        return status is not null;
    }

    /// <summary>The names of the pod's claims that are known so far, each once, including the claim for extended resources.</summary>
    public static IReadOnlyList<string> NamesOf(Pod pod)
    {
        List<string>? names = null;
        foreach (var entry in pod.Spec?.ResourceClaims ?? [])
        {
            if (TryGetName(pod, entry, out var name) && name is not null) (names ??= []).Add(name);
        }

        if (pod.Status?.ExtendedResourceClaimStatus is { } extended) (names ??= []).Add(extended.ResourceClaimName);
        return names is null ? [] : [.. names.Distinct()];
    }

    /// <summary>Whether the claim was generated for this pod, and not for an earlier one with the same name.</summary>
    public static bool IsOwnedBy(ResourceClaim claim, Pod pod) =>
        claim.Namespace == pod.Namespace && claim.ControllerRef is { } owner && owner.Uid == pod.Uid;

    /// <summary>A pod may start only when all its claims are reserved for it.</summary>
    public static bool IsReservedFor(ResourceClaim claim, Pod pod) => (claim.Status?.ReservedFor ?? []).Any(r => r.Uid == pod.Uid);

    /// <summary>Whether the claim stands for the extended resources of the pod that owns it.</summary>
    public static bool IsForExtendedResources(ResourceClaim claim) =>
        claim.Annotations.GetValueOrDefault(ExtendedResourceAnnotation) == "true";

    /// <summary>The pod's entry in <c>status.reservedFor</c>.</summary>
    public static ResourceClaimConsumerReference Consumer(Pod pod) => new() { Resource = "pods", Name = pod.Name, Uid = pod.Uid };

    /// <summary>A claim can also be reserved for objects of other kinds, whose controllers release it.</summary>
    public static bool IsPod(ResourceClaimConsumerReference consumer) => consumer is { ApiGroup: null or "", Resource: "pods" };
}
