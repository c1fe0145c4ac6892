using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;

/// <summary>Keeps the status of quotas current. Admission adds what a new object uses; this controller also sees what is deleted, ends or
/// shrinks.</summary>
public sealed class ResourceQuotaController : KeyedController
{
    internal const string Name = "resourcequota-controller";
    private static readonly TimeSpan MaxDeviceSync = TimeSpan.FromSeconds(5);
    private readonly ILister<ResourceQuota> _quotas;
    private readonly ILister<Pod> _pods;
    private readonly ILister<Service> _services;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<ResourceClaim> _deviceClaims;
    private readonly ILister<DeviceClass> _deviceClasses;
    private readonly Lazy<Task> _devicesSynced;
    private readonly ObjectCounts _counts;
    private readonly PendingCharges _charges = new();

    internal ResourceQuotaController(ControllerContext context, IMonitorGuard guard)
        : base(context, Name, workers: 2)
    {
        var quotas = Watch<ResourceQuota>();
        _quotas = quotas.Lister;
        quotas.AddHandler(null, RecountIfEdited, quota => _charges.Release(quota.Key));
        EnqueueOnChange(quotas);
        Resync(quotas, Recount);
        _pods = WatchUsers(Watch<Pod>());
        _services = WatchUsers(Watch<Service>());
        _claims = WatchUsers(Watch<PersistentVolumeClaim>());
        var (deviceClaims, classes) = (context.Watch<ResourceClaim>(), context.Watch<DeviceClass>());
        (_deviceClaims, _deviceClasses) = (WatchUsers(deviceClaims), classes.Lister);
        deviceClaims.AddRelistHandler(RecountNow);
        classes.AddHandler(_ => RecountNow(), (_, _) => RecountNow(), _ => RecountNow());
        // The wait for these two caches is limited, because resource.k8s.io can be switched off.
        _devicesSynced = new(() => Task.WhenAny(Task.Delay(MaxDeviceSync, context.Time),
            Task.WhenAll(deviceClaims.WaitForSyncAsync(CancellationToken.None), classes.WaitForSyncAsync(CancellationToken.None))));
        _counts = new ObjectCounts(Client, guard, OnCountChanged, RecountAll, context.Time, Log);

        void RecountNow() => RecountAll(TimeSpan.Zero);
    }

    protected override Task RunInBackgroundAsync(CancellationToken cancellationToken) => _counts.RunAsync(cancellationToken);

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        await _devicesSynced.Value.WaitAsync(cancellationToken);
        if (_quotas.Get(key) is not { IsBeingDeleted: false } quota)
        {
            _charges.Release(key);
            return;
        }

        var now = Now;
        var nextRelease = _pods.InNamespace(quota.Namespace).Select(QuotaUsage.ChargedUntil).Where(end => end >= now).Min();
        EnqueueAt(key, nextRelease);
        var keepsChargesFor = _charges.BeginCount(quota, nextRelease, now, SteadyNow);
        try
        {
            var used = await CountAsync(quota, cancellationToken);
            if (keepsChargesFor > TimeSpan.Zero && KeepCharges(quota, used))
            {
                EnqueueAfter(key, keepsChargesFor);
            }

            var hard = quota.Spec?.Hard ?? new Dictionary<string, Quantity>();
            if (!UsageChanges.AreEqual(quota.Status?.Hard, hard) || !UsageChanges.AreEqual(quota.Status?.Used, used))
            {
                var status = new ResourceQuotaStatus { Hard = hard, Used = used };
                await Client.Resource<ResourceQuota>().UpdateStatusAsync(quota with { Status = status }, cancellationToken);
            }
        }
        catch when (keepsChargesFor <= TimeSpan.Zero)
        {
            _charges.Release(key); // the retry may lower the usage too
            throw;
        }
    }

    /// <summary>Raises the counted usage to what the status has, and returns whether that has changed anything.</summary>
    private static bool KeepCharges(ResourceQuota quota, Dictionary<string, Quantity> used)
    {
        var charged = quota.Status?.Used?.Where(p => used.TryGetValue(p.Key, out var counted) && p.Value > counted).ToList() ?? [];
        foreach (var (name, amount) in charged)
        {
            used[name] = amount;
        }

        return charged.Count > 0;
    }

    /// <summary>The usage of each limit of the quota.</summary>
    private async Task<Dictionary<string, Quantity>> CountAsync(ResourceQuota quota, CancellationToken cancellationToken)
    {
        var hard = quota.Spec?.Hard ?? new Dictionary<string, Quantity>();
        var used = UsageOf(quota);
        foreach (var constraint in hard.Keys.Where(c => !used.ContainsKey(c)))
        {
            if (QuotaUsage.Counted(constraint) is not { } resource || !QuotaScopes.Covers(quota.Spec!, null)) continue;
            var count = await _counts.CountAsync(resource, quota.Namespace, cancellationToken);
            if (count is null) EnqueueAfter(quota.Key, ObjectCounts.CountAgain);
            if (count is not null) used[constraint] = Quantity.FromValue(count.Value);
            else if (quota.Status?.Used?.TryGetValue(constraint, out var before) == true) used[constraint] = before;
        }

        return hard.Keys.ToDictionary(name => name, name => used.GetValueOrDefault(name, Quantity.Zero).Canonical());
    }

    /// <summary>What the objects use whose content matters.</summary>
    private Dictionary<string, Quantity> UsageOf(ResourceQuota quota)
    {
        var deviceClaims = _deviceClaims.InNamespace(quota.Namespace).Where(claim => QuotaScopes.Covers(quota.Spec!, claim));
        var used = DeviceQuota.OfClaims(deviceClaims, _deviceClasses.Get, name => _pods.Get(quota.Namespace, name), Now);
        Add(_pods);
        Add(_services);
        Add(_claims);
        Add(_deviceClaims);
        return used;

        void Add<T>(ILister<T> objects)
            where T : class, IKubeObject
        {
            var resource = BuiltInResources.Of<T>().GroupResource;
            var covered = objects.InNamespace(quota.Namespace).Where(o => QuotaScopes.Covers(quota.Spec!, o));
            foreach (var obj in covered.Where(o => QuotaUsage.IsCharged(o)))
            {
                foreach (var (name, quantity) in QuotaUsage.Of(resource, obj, Now))
                    used[name] = used.TryGetValue(name, out var sum) ? sum + quantity : quantity;
            }
        }
    }

    private ILister<T> WatchUsers<T>(SharedInformer<T> informer)
        where T : class, IKubeObject
    {
        informer.AddHandler(
            added => OnCountChanged(new CountChange(added.Namespace, IsRemoval: false)),
            OnUpdated,
            deleted => OnCountChanged(new CountChange(deleted.Namespace, IsRemoval: true)));
        return informer.Lister;

        void OnUpdated(T old, T updated)
        {
            var quotas = _quotas.InNamespace(updated.Namespace).Where(quota => quota.Spec is not null);
            foreach (var quota in quotas.Where(quota => UsageChanges.Affects(quota.Spec!, old, updated, Now)))
            {
                Recount(quota);
            }
        }
    }

    private void OnCountChanged(CountChange change)
    {
        foreach (var quota in _quotas.InNamespace(change.Namespace))
        {
            if (change.IsRemoval)
            {
                _charges.Release(quota.Key);
            }

            Queue.Add(quota.Key);
        }
    }

    /// <summary>Other limits or scopes can lower the usage.</summary>
    private void RecountIfEdited(ResourceQuota old, ResourceQuota updated)
    {
        var hasSameSpec = ApiJson.Serialize(old.Spec).AsSpan().SequenceEqual(ApiJson.Serialize(updated.Spec));
        var hasSameLimits = UsageChanges.AreEqual(updated.Status?.Hard, updated.Spec?.Hard ?? new Dictionary<string, Quantity>());
        if (!hasSameSpec || !hasSameLimits)
        {
            Recount(updated);
        }
    }

    private void RecountAll(TimeSpan delay)
    {
        foreach (var quota in _quotas.List())
        {
            _charges.Release(quota.Key);
            Queue.AddAfter(quota.Key, delay);
        }
    }

    /// <summary>Requests a count that may lower the usage.</summary>
    private void Recount(ResourceQuota quota)
    {
        _charges.Release(quota.Key);
        Queue.Add(quota.Key);
    }
}
