using System.Collections.Concurrent;
using MiniKube.ControlPlane.ControllerManager.Controllers.TaintEviction;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;
using Counter = MiniKube.Machinery.Hosting.Metrics.Counter;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DeviceTaintEviction;

/// <summary>Evicts pods whose claims do not, or no longer, tolerate the NoExecute taints of their devices. Keys are pods, and
/// the rules whose status counts them.</summary>
internal sealed partial class DeviceTaintEvictionController : KeyedController
{
    private const string ByPool = "pool";
    private const string RulePrefix = "Rule/";
    private const string EventReason = "DeviceTaintManagerEviction";

    private readonly ILister<Pod> _pods;
    private readonly ILister<ResourceClaim> _claims;
    private readonly ILister<ResourceSlice> _slices;
    private readonly ILister<DeviceTaintRule> _rules;
    private readonly Counter _deletions;
    private readonly Histogram _delay;

    /// <summary>By the key of the pod, the evictions that are waiting for their time, or that the cache does not show yet.</summary>
    private readonly ConcurrentDictionary<string, (string Uid, bool IsDone)> _evictions = new(StringComparer.Ordinal);

    public DeviceTaintEvictionController(ControllerContext context)
        : base(context, "device-taint-eviction-controller")
    {
        _deletions = context.Metrics.Counter("device_taint_eviction_controller_pod_deletions_total",
            "Pods that were deleted because of a taint of a device.");
        _delay = context.Metrics.Histogram("device_taint_eviction_controller_pod_deletion_duration_seconds",
            "Time from when a taint took effect until the pod was deleted.", [0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 30, 60, 120, 180, 240]);
        var (pods, claims, slices) = (Watch<Pod>(), Watch<ResourceClaim>(), Watch<ResourceSlice>());
        (_pods, _claims, _slices) = (pods.Lister, claims.Lister, slices.Lister);
        slices.AddIndex(ByPool, slice => [PoolOf(slice)]);
        claims.AddIndex(ByPool, claim => DevicesOf(claim).Select(PoolOf).Distinct());
        pods.AddHandler(PodChanged, (_, pod) => PodChanged(pod), PodDeleted);
        claims.AddHandler(ClaimChanged, (_, claim) => ClaimChanged(claim));
        slices.AddHandler(SliceChanged, (_, slice) => SliceChanged(slice), SliceChanged);

        var rules = Watch(context.Informers.ForNewKind<DeviceTaintRule>());
        _rules = rules.Lister;
        rules.AddHandler(RuleChanged, RuleUpdated, RuleDeleted);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (key.StartsWith(RulePrefix, StringComparison.Ordinal))
        {
            if (_rules.Get(key[RulePrefix.Length..]) is { } rule) await ReportAsync(rule, cancellationToken);
            return;
        }

        await ReconcilePodAsync(key, cancellationToken);
        foreach (var rule in EvictingRules) EnqueueAfter(RulePrefix + rule.Name, ReportDelay);
    }

    private async Task ReconcilePodAsync(string key, CancellationToken cancellationToken)
    {
        if (_pods.Get(key) is not { IsBeingDeleted: false } pod)
        {
            _evictions.TryRemove(key, out _);
            return;
        }

        if (_evictions.GetValueOrDefault(key) == (pod.Uid, true)) return;
        if (DeadlineOf(pod) is not { } deadline)
        {
            if (_evictions.TryRemove(key, out var planned) && planned.Uid == pod.Uid)
                Events.Event(pod, "Normal", EventReason, "Cancelling deletion");
            return;
        }

        _evictions[key] = (pod.Uid, false);
        if (deadline > Now) EnqueueAt(key, deadline);
        else await EvictAsync(pod, deadline, cancellationToken);
    }

    private async Task EvictAsync(Pod pod, DateTimeOffset deadline, CancellationToken cancellationToken)
    {
        Events.Event(pod, "Normal", EventReason, "Marking for deletion");
        var condition = DisruptionTarget.Patch(pod, "DeletionByDeviceTaintManager",
            "Device Taint manager: deleting due to NoExecute taint", Now);
        var causes = EvictingRules.Where(rule => IsAffected(pod, rule)).ToList();
        await DisruptedPods.DeleteAsync(Client, pod, condition, cancellationToken);
        _evictions[pod.Key] = (pod.Uid, true);
        foreach (var rule in causes) _evicted.AddOrUpdate(rule.Uid, 1, (_, count) => count + 1);
        _deletions.Increment();
        _delay.Observe((Now - deadline).TotalSeconds);
    }

    private IEnumerable<DeviceTaintRule> EvictingRules => _rules.List().Where(rule => rule.Spec?.Taint?.Effect == Taints.NoExecute);

    private IEnumerable<ResourceClaim> ClaimsOf(Pod pod) => string.IsNullOrEmpty(pod.Spec?.NodeName) ? [] : DeviceClaims.NamesOf(pod)
        .Select(name => _claims.Get(pod.Namespace, name)).OfType<ResourceClaim>()
        .Where(claim => DeviceClaims.IsReservedFor(claim, pod));

    private bool IsAffected(Pod pod, DeviceTaintRule rule) =>
        ClaimsOf(pod).SelectMany(DevicesOf).Any(device => DeviceEvictionDeadline.For(device, rule) is not null);

    private DateTimeOffset? DeadlineOf(Pod pod) => ClaimsOf(pod).Min(DeadlineOf);

    private DateTimeOffset? DeadlineOf(ResourceClaim claim) => DevicesOf(claim).Min(device => EvictingRules
        .Select(rule => DeviceEvictionDeadline.For(device, rule))
        .Append(DeviceEvictionDeadline.For(device, _slices.ByIndex(ByPool, PoolOf(device))))
        .Min());

    private void PodChanged(Pod pod)
    {
        if (UsesDevices(pod) && DeadlineOf(pod) is not null) Queue.Add(pod.Key);
    }

    private void PodDeleted(Pod pod)
    {
        if (!UsesDevices(pod)) return;
        Queue.CancelDelay(pod.Key);
        Queue.Add(pod.Key);
    }

    private void ClaimChanged(ResourceClaim claim)
    {
        if (DeadlineOf(claim) is not null) EnqueueConsumers(claim);
    }

    /// <summary>Any slice can change the generation of its pool, and with it which taints count.</summary>
    private void SliceChanged(ResourceSlice slice)
    {
        foreach (var claim in _claims.ByIndex(ByPool, PoolOf(slice))) EnqueueConsumers(claim);
    }

    private void RuleChanged(DeviceTaintRule rule)
    {
        Queue.Add(RulePrefix + rule.Name);
        foreach (var claim in _claims.List().Where(claim => DevicesOf(claim).Any(device => Selects(rule, device)))) EnqueueConsumers(claim);
    }

    private void RuleUpdated(DeviceTaintRule old, DeviceTaintRule rule)
    {
        if ((old.Uid, old.Metadata?.Generation) == (rule.Uid, rule.Metadata?.Generation)) return;
        RuleChanged(old);
        RuleChanged(rule);
    }

    private void RuleDeleted(DeviceTaintRule rule)
    {
        _evicted.TryRemove(rule.Uid, out _);
        RuleChanged(rule);
    }

    private static bool Selects(DeviceTaintRule rule, DeviceRequestAllocationResult device) =>
        DeviceTaints.Selects(rule, device.Driver, device.Pool, device.Device);

    private static bool UsesDevices(Pod pod) => pod.Spec?.ResourceClaims is not null || pod.Status?.ExtendedResourceClaimStatus is not null;

    private void EnqueueConsumers(ResourceClaim claim)
    {
        foreach (var pod in (claim.Status?.ReservedFor ?? []).Where(DeviceClaims.IsPod)) Queue.Add($"{claim.Namespace}/{pod.Name}");
    }

    private static IReadOnlyList<DeviceRequestAllocationResult> DevicesOf(ResourceClaim claim) =>
        claim.Status?.Allocation?.Devices?.Results ?? [];

    private static string PoolOf(ResourceSlice slice) => $"{slice.Spec?.Driver}/{slice.Spec?.Pool?.Name}";

    private static string PoolOf(DeviceRequestAllocationResult device) => $"{device.Driver}/{device.Pool}";
}
