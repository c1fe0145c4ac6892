using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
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

    internal ResourceQuotaController(ControllerContext context, IMonitorGuard guard)
        : base(context, Name, workers: 2)
    {
        var quotas = Watch<ResourceQuota>();
        _quotas = quotas.Lister;
        EnqueueOnChange(quotas);
        _pods = WatchUsers(Watch<Pod>());
        _services = WatchUsers(Watch<Service>());
        _claims = WatchUsers(Watch<PersistentVolumeClaim>());
        var (deviceClaims, classes) = (context.Watch<ResourceClaim>(), context.Watch<DeviceClass>());
        (_deviceClaims, _deviceClasses) = (WatchUsers(deviceClaims), classes.Lister);
        deviceClaims.AddRelistHandler(Recount);
        classes.AddHandler(_ => Recount(), (_, _) => Recount(), _ => Recount());
        // The wait for these two caches is limited, because resource.k8s.io can be switched off.
        _devicesSynced = new(() => Task.WhenAny(Task.Delay(MaxDeviceSync, context.Time),
            Task.WhenAll(deviceClaims.WaitForSyncAsync(CancellationToken.None), classes.WaitForSyncAsync(CancellationToken.None))));
        _counts = new ObjectCounts(Client, guard, EnqueueQuotas, EnqueueAllQuotas, context.Time, Log);

        void Recount() => EnqueueAllQuotas(TimeSpan.Zero);
    }

    protected override Task RunInBackgroundAsync(CancellationToken cancellationToken) => _counts.RunAsync(cancellationToken);

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        await _devicesSynced.Value.WaitAsync(cancellationToken);
        if (_quotas.Get(key) is not { IsBeingDeleted: false } quota) return;
        EnqueueAt(key, _pods.InNamespace(quota.Namespace).Select(QuotaUsage.ChargedUntil).Where(end => end >= Now).Min());
        var hard = quota.Spec?.Hard ?? new Dictionary<string, Quantity>();
        var used = UsageOf(quota);
        foreach (var constraint in hard.Keys.Where(c => !used.ContainsKey(c)))
        {
            if (QuotaUsage.Counted(constraint) is not { } resource || !QuotaScopes.Covers(quota.Spec!, null)) continue;
            var count = await _counts.CountAsync(resource, quota.Namespace, cancellationToken);
            if (count is null) EnqueueAfter(key, ObjectCounts.CountAgain);
            if (count is not null) used[constraint] = Quantity.FromValue(count.Value);
            else if (quota.Status?.Used?.TryGetValue(constraint, out var before) == true) used[constraint] = before;
        }

        var status = new ResourceQuotaStatus
        {
            Hard = hard,
            Used = hard.Keys.ToDictionary(name => name, name => used.GetValueOrDefault(name, Quantity.Zero).Canonical()),
        };
        if (Same(quota.Status?.Hard, status.Hard) && Same(quota.Status?.Used, status.Used)) return;
        await Client.Resource<ResourceQuota>().UpdateStatusAsync(quota with { Status = status }, cancellationToken);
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
        informer.AddHandler(o => EnqueueQuotas(o.Namespace), (_, o) => EnqueueQuotas(o.Namespace), o => EnqueueQuotas(o.Namespace));
        return informer.Lister;
    }

    private void EnqueueQuotas(string ns)
    {
        foreach (var quota in _quotas.InNamespace(ns)) Queue.Add(quota.Key);
    }

    private void EnqueueAllQuotas(TimeSpan delay)
    {
        foreach (var quota in _quotas.List()) Queue.AddAfter(quota.Key, delay);
    }

    private static bool Same(IReadOnlyDictionary<string, Quantity>? a, IReadOnlyDictionary<string, Quantity> b) =>
        (a?.Count ?? 0) == b.Count && b.All(p => a!.TryGetValue(p.Key, out var quantity) && quantity.CompareTo(p.Value) == 0);
}
