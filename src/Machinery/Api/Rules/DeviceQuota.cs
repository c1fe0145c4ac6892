using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>A quota on an extended resource also counts the devices that ResourceClaims request from the class behind it.</summary>
public static class DeviceQuota
{
    private const string Requests = "requests.";
    private const string ClassSuffix = ".deviceclass.resource.k8s.io/devices";

    /// <summary>Whether both pods and claims can use this constraint of a quota.</summary>
    public static bool IsShared(string constraint) =>
        constraint.StartsWith(Requests, StringComparison.Ordinal) && constraint.Contains('/', StringComparison.Ordinal);

    /// <summary>What the claims of one namespace use of such constraints. The claims that stand for the extended resources of a pod
    /// count only as far as they exceed what the pod is charged.</summary>
    /// <param name="findPod">Finds a pod of that namespace by name.</param>
    public static Dictionary<string, Quantity> OfClaims(IEnumerable<ResourceClaim> claims, Func<string, DeviceClass?> findClass,
        Func<string, Pod?> findPod, DateTimeOffset now) =>
        Sum(claims.GroupBy(claim => DeviceClaims.IsForExtendedResources(claim) ? claim.ControllerRef?.Uid : null).SelectMany(ofPod =>
        {
            var usage = Sum(ofPod.SelectMany(claim => OfClaim(claim, findClass, now)));
            return ofPod.Key is not null && findPod(ofPod.First().ControllerRef!.Name) is { } pod && pod.Uid == ofPod.Key
                ? QuotaUsage.Increase(OfPods([pod], now), usage)
                : usage;
        }));

    /// <summary>What pods use of such constraints.</summary>
    public static Dictionary<string, Quantity> OfPods(IEnumerable<Pod> pods, DateTimeOffset now) => Sum(pods.Where(QuotaUsage.IsCharged)
        .SelectMany(pod => QuotaUsage.Of(BuiltInResources.Of<Pod>().GroupResource, pod, now)).Where(amount => IsShared(amount.Key)));

    /// <summary>Adds up the amounts of each constraint.</summary>
    public static Dictionary<string, Quantity> Sum(IEnumerable<KeyValuePair<string, Quantity>> amounts)
    {
        var sums = new Dictionary<string, Quantity>(StringComparer.Ordinal);
        foreach (var (name, amount) in amounts) sums[name] = sums.TryGetValue(name, out var sum) ? sum + amount : amount;
        return sums;
    }

    private static IEnumerable<KeyValuePair<string, Quantity>> OfClaim(ResourceClaim claim, Func<string, DeviceClass?> findClass,
        DateTimeOffset now)
    {
        foreach (var (constraint, count) in QuotaUsage.Of(BuiltInResources.Of<ResourceClaim>().GroupResource, claim, now))
        {
            if (!constraint.EndsWith(ClassSuffix, StringComparison.Ordinal)) continue;
            var name = constraint[..^ClassSuffix.Length];
            yield return new(Requests + DeviceClasses.ImplicitPrefix + name, count);
            if (findClass(name)?.Spec?.ExtendedResourceName is { } resource) yield return new(Requests + resource, count);
        }
    }
}
