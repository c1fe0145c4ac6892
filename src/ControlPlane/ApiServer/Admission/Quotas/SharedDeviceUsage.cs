using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Admission.Quotas;

/// <summary>What the quota plugin adds to its counts for extended resources, which both pods and ResourceClaims use.</summary>
/// <param name="Wanted">What a new claim uses. Empty for a pod.</param>
/// <param name="Used">What the existing claims use, and for a new claim also the pods.</param>
internal sealed record SharedDeviceUsage(Dictionary<string, Quantity> Wanted, Dictionary<string, Quantity> Used)
{
    private const string Group = "resource.k8s.io";

    /// <summary>A quota with scopes does not count claims.</summary>
    public static bool Matters(ResourceQuotaSpec quota, IKubeObject? added, Dictionary<string, Quantity> usage) =>
        quota.Hard!.Keys.Any(name => DeviceQuota.IsShared(name) && (added is ResourceClaim || (added is Pod && usage.ContainsKey(name))))
        && QuotaScopes.Covers(quota, null);

    /// <param name="pending">The claims that are being written. They may use up what their pod has been charged for.</param>
    public static async ValueTask<SharedDeviceUsage> ReadAsync(NamespaceUsage usage, QuotaCharge charge, IEnumerable<ResourceClaim> pending)
    {
        var ns = charge.Namespace;
        var now = charge.Time.GetUtcNow();
        var classes = await usage.SnapshotAsync(Group, "deviceclasses");
        var pods = await usage.SnapshotAsync("", "pods");
        var stored = await usage.SnapshotAsync(Group, "resourceclaims");
        var claims = stored.InNamespace(ns).Select(o => o.As<ResourceClaim>()).ToList();
        var used = UsageOf(claims);
        if (charge.Content is not ResourceClaim claim) return new([], used);
        var ofPods = DeviceQuota.OfPods(pods.InNamespace(ns).Select(o => o.As<Pod>()), now);
        claims.AddRange(pending);
        return new(QuotaUsage.Increase(UsageOf(claims), UsageOf([.. claims, claim])), DeviceQuota.Sum(used.Concat(ofPods)));

        Dictionary<string, Quantity> UsageOf(List<ResourceClaim> all) =>
            DeviceQuota.OfClaims(all, name => classes.Find("", name)?.As<DeviceClass>(), name => pods.Find(ns, name)?.As<Pod>(), now);
    }
}
