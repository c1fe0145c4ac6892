using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission.Quotas;

/// <summary>What a namespace uses of a quota.</summary>
/// <param name="Stored">What the existing objects use.</param>
/// <param name="Pending">What this server has charged for objects that it has not written yet.</param>
internal sealed record CountedUsage(Dictionary<string, Quantity> Stored, Dictionary<string, Quantity> Pending);

/// <summary>Counts the usage of a namespace for one batch of charges. Each resource is read and counted once. Not thread-safe.</summary>
/// <param name="writing">The charges whose objects may be missing from the snapshots.</param>
/// <param name="isFresh">Whether the snapshots have everything that the store has, or only what the caches have.</param>
internal sealed class NamespaceUsage(IObjectReader objects, IReadOnlyList<QuotaCharge> writing, bool isFresh)
{
    private readonly Dictionary<string, Task<ObjectSnapshot>> _snapshots = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Quota, string Resource, bool WithMirrorPods), CountedUsage> _counts = [];

    public Task<ObjectSnapshot> SnapshotAsync(string group, string resource) => SnapshotAsync(objects.Resource(group, resource));

    /// <summary>The usage of the limits that objects like the charged one can use.</summary>
    public async Task<CountedUsage> CountAsync(ResourceQuota quota, QuotaCharge charge)
    {
        var key = (quota.Name, QuotaCharge.StoredNameOf(charge.Resource), charge.IsMirrorPod);
        if (!_counts.TryGetValue(key, out var counted))
        {
            var stored = CountStored(quota.Spec!, charge, await SnapshotAsync(charge.Resource));
            counted = new CountedUsage(stored, await CountPendingAsync(quota.Name, charge));
            _counts[key] = counted;
        }

        return counted;
    }

    private static Dictionary<string, Quantity> CountStored(ResourceQuotaSpec spec, QuotaCharge charge, ObjectSnapshot snapshot)
    {
        var kind = charge.Resource.Type.GroupResource;
        var members = snapshot.InNamespace(charge.Namespace);
        if (charge.Content is null)
        {
            // Reading objects that are only counted would make each batch as expensive as the namespace is large.
            var count = Quantity.FromValue(members.Count());
            return QuotaUsage.OfAny(kind).Keys.ToDictionary(name => name, _ => count, StringComparer.Ordinal);
        }

        var now = charge.Time.GetUtcNow();
        var covered = members.Select(member => QuotaCharge.ContentOf(charge.Resource, member))
            .Where(content => charge.IsMirrorPod || QuotaUsage.IsCharged(content))
            .Where(content => QuotaScopes.Covers(spec, content));
        return DeviceQuota.Sum(covered.SelectMany(content => QuotaUsage.Of(kind, content, now)));
    }

    private async Task<Dictionary<string, Quantity>> CountPendingAsync(string quota, QuotaCharge charge)
    {
        var amounts = new List<KeyValuePair<string, Quantity>>();
        var similar = writing.Where(other => other.Family == charge.Family && (charge.IsMirrorPod || !other.IsMirrorPod));
        foreach (var other in similar)
        {
            if (other.Charged.TryGetValue(quota, out var charged) && !other.IsStoredIn(await SnapshotAsync(other.Resource)))
            {
                amounts.AddRange(charged);
            }
        }

        return DeviceQuota.Sum(amounts);
    }

    private Task<ObjectSnapshot> SnapshotAsync(ResourceDescriptor resource)
    {
        var name = QuotaCharge.StoredNameOf(resource);
        if (!_snapshots.TryGetValue(name, out var snapshot))
        {
            snapshot = isFresh
                ? objects.FreshSnapshotAsync(resource, CancellationToken.None).AsTask()
                : objects.SnapshotAsync(resource, CancellationToken.None).AsTask();
            _snapshots[name] = snapshot;
        }

        return snapshot;
    }
}
