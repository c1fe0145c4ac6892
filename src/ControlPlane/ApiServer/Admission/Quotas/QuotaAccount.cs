using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission.Quotas;

/// <summary>A quota as this server has last written it.</summary>
/// <param name="OfOthers">How much of <c>status.used</c> other servers may have charged for objects that did not exist yet.</param>
internal sealed record WrittenQuota(ResourceQuota Quota, long Revision, Dictionary<string, Quantity> OfOthers);

/// <summary>Collects the charges of one batch to one quota, and records them in its status with one write. Not thread-safe.</summary>
/// <remarks>Servers learn of each other's charges from <c>status.used</c>: whatever it has above this server's own count may belong to
/// writes that are in progress elsewhere. It may also belong to deleted objects or failed writes. A server can tell these apart as long
/// as it is the last writer of the quota.</remarks>
internal sealed class QuotaAccount
{
    private readonly Dictionary<string, Quantity> _ofOthers;
    private readonly Dictionary<string, Quantity> _added = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Quantity> _addedByMirrorPods = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Quantity> _recorded = new(StringComparer.Ordinal);

    public QuotaAccount(StoredObject cached, WrittenQuota? written)
    {
        var isCacheBehind = written?.Revision > cached.ResourceVersion;
        Quota = isCacheBehind ? written!.Quota : cached.As<ResourceQuota>();
        var isLastWriter = written is not null && written.Quota.ResourceVersion == Quota.ResourceVersion;
        _ofOthers = new(isLastWriter ? written!.OfOthers : [], StringComparer.Ordinal);
    }

    public ResourceQuota Quota { get; }

    /// <summary>The charges of this batch, with their amounts.</summary>
    public Dictionary<QuotaCharge, Dictionary<string, Quantity>> Charges { get; } = [];

    /// <summary>The usage of a limit if all writes succeed that any server has admitted.</summary>
    /// <param name="counted">What the existing objects and this server's earlier batches use.</param>
    public Quantity ExpectedUsage(QuotaCharge charge, string name, Quantity counted)
    {
        var own = counted + _added.GetValueOrDefault(name, Quantity.Zero);
        if (charge.IsMirrorPod)
        {
            return own + _addedByMirrorPods.GetValueOrDefault(name, Quantity.Zero);
        }

        var published = Quota.Status?.Used?.GetValueOrDefault(name, Quantity.Zero) ?? Quantity.Zero;
        var surplus = published > counted ? published - counted : Quantity.Zero;
        if (!_ofOthers.TryGetValue(name, out var known) || known > surplus)
        {
            _ofOthers[name] = surplus;
        }

        return own + _ofOthers[name];
    }

    /// <param name="expected">The <see cref="ExpectedUsage"/> before this charge.</param>
    public void Add(QuotaCharge charge, Dictionary<string, Quantity> wanted, Dictionary<string, Quantity> expected)
    {
        Charges[charge] = wanted;
        var added = charge.IsMirrorPod ? _addedByMirrorPods : _added;
        foreach (var (name, amount) in wanted)
        {
            added[name] = added.GetValueOrDefault(name, Quantity.Zero) + amount;
            if (!charge.IsMirrorPod)
            {
                _recorded[name] = (expected[name] + amount).Canonical();
            }
        }
    }

    /// <returns>Null if there was nothing to record, or if the quota has been deleted.</returns>
    /// <exception cref="StatusException">409: the quota has changed, so the charges must be evaluated again.</exception>
    public async Task<WrittenQuota?> RecordAsync(ResourceDescriptor quotas)
    {
        if (_recorded.Count == 0)
        {
            return null;
        }

        var charge = Charges.Keys.First();
        try
        {
            var written = await charge.Writer.UpdateAsync(null, quotas, Quota.Namespace, Quota.Name, Record, CancellationToken.None,
                "status");
            return new WrittenQuota(written.As<ResourceQuota>(), written.Metadata.Revision, _ofOthers);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return null;
        }

        void Record(ApiObject obj)
        {
            var latest = obj.As<ResourceQuota>();
            if (latest.ResourceVersion != Quota.ResourceVersion)
            {
                throw ApiErrors.Conflict(quotas.Type.GroupResource, Quota.Name);
            }

            var used = latest.Status?.Used?.ToDictionary(StringComparer.Ordinal) ?? [];
            foreach (var (name, amount) in _recorded)
            {
                used[name] = amount;
            }

            var hard = charge.AppliesSpecAtOnce ? latest.Spec?.Hard : latest.Status?.Hard;
            obj.Set(latest with { Status = new ResourceQuotaStatus { Hard = hard, Used = used } });
        }
    }
}
