using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;

/// <summary>Finds the updates that matter to a quota. Most do not, such as the binding of a pod or a change of its conditions.</summary>
internal static class UsageChanges
{
    public static bool Affects<T>(ResourceQuotaSpec quota, T old, T updated, DateTimeOffset now)
        where T : class, IKubeObject
    {
        var wasCovered = QuotaScopes.Covers(quota, old) && QuotaUsage.IsCharged(old);
        var isCovered = QuotaScopes.Covers(quota, updated) && QuotaUsage.IsCharged(updated);
        if (!wasCovered || !isCovered)
        {
            return wasCovered != isCovered;
        }

        var resource = BuiltInResources.Of<T>().GroupResource;
        if (!AreEqual(QuotaUsage.Of(resource, old, now), QuotaUsage.Of(resource, updated, now)))
        {
            return true;
        }

        return (old, updated) switch
        {
            (Pod before, Pod after) => QuotaUsage.ChargedUntil(before) != QuotaUsage.ChargedUntil(after) || before.Uid != after.Uid,
            (ResourceClaim before, ResourceClaim after) => PayingPodOf(before) != PayingPodOf(after),
            _ => false,
        };
    }

    public static bool AreEqual(IReadOnlyDictionary<string, Quantity>? a, IReadOnlyDictionary<string, Quantity> b) =>
        (a?.Count ?? 0) == b.Count && b.All(p => a!.TryGetValue(p.Key, out var quantity) && quantity.CompareTo(p.Value) == 0);

    /// <summary>The UID of the pod that is charged for the devices of this claim, if any.</summary>
    private static string? PayingPodOf(ResourceClaim claim) => DeviceClaims.IsForExtendedResources(claim) ? claim.ControllerRef?.Uid : null;
}
