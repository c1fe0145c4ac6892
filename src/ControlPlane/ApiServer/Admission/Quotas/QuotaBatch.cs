using System.Collections.Concurrent;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Admission.Quotas;

/// <summary>Evaluates the waiting charges of a namespace in the order of their arrival, and then writes each quota once. A charge that
/// stays undecided is evaluated again in the next batch.</summary>
/// <param name="written">By the key of the quota. Shared by all batches.</param>
/// <param name="writing">The charges whose objects may be missing from the snapshots.</param>
/// <param name="isFresh">Whether the batch reads everything that the store has. Only such a batch refuses a charge.</param>
internal sealed class QuotaBatch(IObjectReader objects, ConcurrentDictionary<string, WrittenQuota> written,
    IReadOnlyList<QuotaCharge> writing, bool isFresh)
{
    /// <summary>How long a charge that fits beside the existing objects waits to see whether the other charges turn into objects.
    /// Kubernetes refuses it at once.</summary>
    internal static readonly TimeSpan MaxWaitForRoom = TimeSpan.FromSeconds(10);

    private readonly NamespaceUsage _usage = new(objects, writing, isFresh);
    private readonly List<QuotaCharge> _admitted = [];
    private List<QuotaAccount> _accounts = [];

    /// <summary>Whether a charge is undecided only because this batch has worked with outdated objects.</summary>
    public bool WasOutdated { get; private set; }

    public bool HasWritten { get; private set; }

    public async Task RunAsync(string ns, IReadOnlyList<QuotaCharge> waiting)
    {
        var quotas = await _usage.SnapshotAsync("", "resourcequotas");
        ForgetDeleted(quotas);
        _accounts = [.. quotas.InNamespace(ns).Select(quota => new QuotaAccount(quota, written.GetValueOrDefault(quota.Key)))];

        foreach (var charge in waiting)
        {
            try
            {
                await EvaluateAsync(charge);
            }
            catch (StatusException e)
            {
                charge.Decision.TrySetException(e);
            }
        }

        var results = await Task.WhenAll(_accounts.Select(TryRecordAsync));
        foreach (var (account, failure) in _accounts.Zip(results))
        {
            Settle(account, failure);
        }

        foreach (var charge in _admitted)
        {
            charge.Decision.TrySetResult(null);
        }
    }

    private void ForgetDeleted(ObjectSnapshot quotas)
    {
        if (written.Count <= 2 * quotas.Readable.Count)
        {
            return;
        }

        foreach (var key in written.Keys.Where(key => quotas.Readable.Find(key) is null))
        {
            written.TryRemove(key, out _);
        }
    }

    /// <summary>Adds the charge to all quotas that cover it, or to none.</summary>
    private async Task EvaluateAsync(QuotaCharge charge)
    {
        var demands = new List<Demand>();
        foreach (var account in _accounts.Where(account => !charge.Charged.ContainsKey(account.Quota.Name)))
        {
            var demand = await DemandAsync(charge, account);
            if (demand is not null)
            {
                demands.Add(demand);
            }
        }

        var expectedRefusal = FirstRefusal(demand => demand.Expected);
        if (expectedRefusal is null)
        {
            Admit(charge, demands);
            return;
        }

        charge.NeedsFreshRead = true;
        if (!isFresh)
        {
            WasOutdated = true;
            return;
        }

        var refusal = charge.Age >= MaxWaitForRoom ? expectedRefusal : FirstRefusal(demand => demand.Stored);
        if (refusal is not null)
        {
            charge.Decision.TrySetResult(refusal);
        }

        string? FirstRefusal(Func<Demand, Dictionary<string, Quantity>> used) => demands
            .Select(demand => charge.Refusal(demand.Account.Quota.Name, demand.Hard, demand.Wanted, used(demand)))
            .FirstOrDefault(reason => reason is not null);
    }

    /// <returns>Null if the write uses no more of this quota.</returns>
    private async Task<Demand?> DemandAsync(QuotaCharge charge, QuotaAccount account)
    {
        var limits = charge.LimitsOf(account.Quota);
        if (limits is null)
        {
            return null;
        }

        SharedDeviceUsage? shared = null;
        if (SharedDeviceUsage.Matters(limits, charge.Content, charge.Usage))
        {
            var others = writing.Where(other => other != charge && other.Charged.Count > 0).Concat(_admitted);
            shared = await SharedDeviceUsage.ReadAsync(_usage, charge, others.Select(other => other.Content).OfType<ResourceClaim>());
        }

        var wanted = charge.IncreaseOf(limits, shared?.Wanted);
        if (wanted.Count == 0)
        {
            return null;
        }

        var counted = await _usage.CountAsync(account.Quota, charge);
        var allStored = shared is null ? counted.Stored : DeviceQuota.Sum(counted.Stored.Concat(shared.Used));
        var stored = new Dictionary<string, Quantity>(StringComparer.Ordinal);
        var expected = new Dictionary<string, Quantity>(StringComparer.Ordinal);
        foreach (var name in wanted.Keys)
        {
            stored[name] = allStored.GetValueOrDefault(name, Quantity.Zero);
            expected[name] = account.ExpectedUsage(charge, name, stored[name] + counted.Pending.GetValueOrDefault(name, Quantity.Zero));
        }

        return new Demand(account, limits.Hard!, wanted, stored, expected);
    }

    private void Admit(QuotaCharge charge, List<Demand> demands)
    {
        if (charge.IsDryRun || demands.Count == 0)
        {
            charge.Decision.TrySetResult(null);
            return;
        }

        foreach (var demand in demands)
        {
            demand.Account.Add(charge, demand.Wanted, demand.Expected);
        }

        _admitted.Add(charge);
    }

    /// <returns>The failure, if any.</returns>
    private async Task<StatusException?> TryRecordAsync(QuotaAccount account)
    {
        try
        {
            var result = await account.RecordAsync(objects.Resource("", "resourcequotas"));
            if (result is not null)
            {
                written[account.Quota.Key] = result;
                HasWritten = true;
            }

            return null;
        }
        catch (StatusException e)
        {
            return e;
        }
    }

    /// <summary>After a conflict, the charges stay undecided, and keep what they have been charged by other quotas.</summary>
    private void Settle(QuotaAccount account, StatusException? failure)
    {
        foreach (var (charge, amounts) in account.Charges)
        {
            if (failure is null)
            {
                charge.Charged[account.Quota.Name] = amounts;
            }
            else if (failure.IsConflict)
            {
                _admitted.Remove(charge);
                charge.NeedsFreshRead = true;
                WasOutdated = true;
            }
            else
            {
                charge.Decision.TrySetException(failure);
            }
        }
    }

    /// <summary>What a charge asks of one quota.</summary>
    /// <param name="Stored">What the existing objects use of the wanted limits.</param>
    /// <param name="Expected">The same, with the writes that are in progress.</param>
    private sealed record Demand(QuotaAccount Account, IReadOnlyDictionary<string, Quantity> Hard, Dictionary<string, Quantity> Wanted,
        Dictionary<string, Quantity> Stored, Dictionary<string, Quantity> Expected);
}
