using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>A container's use of a claim.</summary>
/// <param name="Request">Null or empty for all requests.</param>
/// <param name="StatusName">The name in <c>allocatedResourcesStatus</c>. Null for an extended resource, which has no entry.</param>
internal sealed record ClaimUse(string ClaimName, string? Request, string? StatusName);

/// <summary>Which claims a pod and its containers use, and whether they may. Pure.</summary>
internal static class PodClaims
{
    public static bool Exist(Pod pod) => pod.Spec?.ResourceClaims is { Count: > 0 } || pod.Status?.ExtendedResourceClaimStatus is not null;

    /// <exception cref="DeviceException">A claim has yet to be created from its template.</exception>
    public static IReadOnlyList<string> Names(Pod pod) =>
        pod.Spec?.ResourceClaims?.Any(e => !DeviceClaims.TryGetName(pod, e, out _)) == true
            ? throw new DeviceException($"pod \"{pod.Key}\": ResourceClaim not created yet")
            : DeviceClaims.NamesOf(pod);

    public static IEnumerable<ClaimUse> UsesOf(Pod pod, Container container)
    {
        foreach (var use in container.Resources?.Claims ?? [])
        {
            if (pod.Spec?.ResourceClaims?.FirstOrDefault(e => e.Name == use.Name) is { } entry && NameOf(pod, entry) is { } name)
                yield return new ClaimUse(name, use.Request, $"claim:{use.Name}/{use.Request}".TrimEnd('/'));
        }
        if (pod.Status?.ExtendedResourceClaimStatus is not { } extended) yield break;
        foreach (var mapping in extended.RequestMappings.Where(m => m.ContainerName == container.Name))
            yield return new ClaimUse(extended.ResourceClaimName, mapping.RequestName, null);
    }

    /// <summary>Adds the pod to the users of a claim.</summary>
    /// <param name="known">What the node has under the claim's name.</param>
    /// <exception cref="DeviceException">The pod may not use the claim, or not yet.</exception>
    public static ClaimRecord Join(Pod pod, ResourceClaim claim, ClaimRecord? known)
    {
        var isGenerated = pod.Spec?.ResourceClaims?.Any(e => e.ResourceClaimName is null && NameOf(pod, e) == claim.Name) == true;
        if (isGenerated && !DeviceClaims.IsOwnedBy(claim, pod))
            throw new DeviceException($"ResourceClaim {claim.Key} was not created for pod {pod.Key} (pod is not owner)");
        if (!DeviceClaims.IsReservedFor(claim, pod))
            throw new DeviceException($"pod {pod.Name} ({pod.Uid}) is not allowed to use ResourceClaim {claim.Name} ({claim.Uid})");
        var allocation = claim.Status?.Allocation ?? throw new DeviceException($"ResourceClaim {claim.Name}: not allocated");
        var results = allocation.Devices?.Results ?? [];
        var devices = string.Join(' ', results.Select(r => $"{r.Request}={r.Driver}/{r.Pool}/{r.Device}").Order(StringComparer.Ordinal));
        string[] drivers = [.. results.Select(r => r.Driver).Distinct()];
        if (known is null) return new ClaimRecord(claim.Namespace, claim.Name, claim.Uid, drivers, [pod.Uid]) { Allocation = devices };
        if (known.Uid != claim.Uid)
            throw new DeviceException(
                $"old ResourceClaim with same name {claim.Name} and different UID {known.Uid} still exists (previous pod force-deleted?!)");
        // Unlike Kubernetes, which would give the pod the devices of the earlier allocation.
        return known.Allocation == devices
            ? known with { Pods = [.. known.Pods, pod.Uid] }
            : throw new DeviceException($"ResourceClaim {claim.Name} is still prepared with other devices, for a pod that was deleted");
    }

    private static string? NameOf(Pod pod, PodResourceClaim entry) => DeviceClaims.TryGetName(pod, entry, out var name) ? name : null;
}
