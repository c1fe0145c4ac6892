using System.Globalization;
using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices;

/// <summary>The newest known version of each claim, whether from the watch or from a response, and the devices that are in use: those
/// in the claims, and those that are held while their allocation is written. Safe for concurrent use.</summary>
internal sealed class ClaimCache
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ResourceClaim> _claims = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<string>> _extendedByPod = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PendingAllocation> _pending = new(StringComparer.Ordinal);
    private readonly StorageSignal _signal = new();

    // The version up to which every change of claims is known.
    private long _watched;

    public AllocatedDevices Allocated { get; private set; } = AllocatedDevices.Empty;

    /// <summary>Called without the lock, for changes that may help a waiting pod.</summary>
    public Action<ClusterEvent, ResourceClaim>? Changed { get; set; }

    /// <inheritdoc cref="StorageSignal.Next"/>
    public Task NextChange => _signal.Next;

    public static long VersionOf(ResourceClaim claim) => long.Parse(claim.ResourceVersion, CultureInfo.InvariantCulture);

    public ResourceClaim? Get(string key)
    {
        lock (_gate) return _claims.GetValueOrDefault(key);
    }

    public IReadOnlyList<ResourceClaim> List()
    {
        lock (_gate) return [.. _claims.Values];
    }

    /// <summary>The claims that schedulers have created for the extended resources of a pod.</summary>
    public IReadOnlyList<ResourceClaim> ExtendedClaimsOf(string podUid)
    {
        lock (_gate) return _extendedByPod.TryGetValue(podUid, out var keys) ? [.. keys.Select(k => _claims[k])] : [];
    }

    public bool IsPending(string key)
    {
        lock (_gate) return _pending.ContainsKey(key);
    }

    /// <summary>Counts the devices as used until <see cref="Release"/>. False if the claim already has a pending allocation.</summary>
    public bool TryHold(PendingAllocation pending)
    {
        lock (_gate)
        {
            if (!_pending.TryAdd(pending.Claim.Key, pending)) return false;
            Allocated = Allocated.With(pending.Result);
            return true;
        }
    }

    /// <summary>Call it when the allocation is in the cache, or can no longer be stored. A second call does nothing.</summary>
    public void Release(PendingAllocation pending)
    {
        lock (_gate)
        {
            if (_pending.GetValueOrDefault(pending.Claim.Key) != pending) return;
            _pending.Remove(pending.Claim.Key);
            Allocated = Allocated.Without(pending.Result);
            // Shares of a device have been counted twice since they were stored, so their release always frees something.
            var stored = pending.Sent is { } sent ? _claims.GetValueOrDefault(sent.Key)?.Status?.Allocation : null;
            if (HaveSameDevices(stored, pending.Result) && Results(stored).All(d => d.ShareID is null)) return;
        }

        Changed?.Invoke(ClusterEvent.DevicesFreed, pending.Claim);
    }

    /// <summary>Stores a response, unless the watch has passed it: the claim may have been deleted since.</summary>
    /// <returns>The argument.</returns>
    public ResourceClaim Observe(ResourceClaim claim)
    {
        ClusterEvent change;
        lock (_gate) change = VersionOf(claim) <= _watched || HasNewer(claim) ? ClusterEvent.None : Set(claim.Key, claim);
        Notify(change, claim);
        return claim;
    }

    /// <summary>Applies an event of the watch.</summary>
    public void Apply(ResourceClaim claim, bool isDeleted)
    {
        ClusterEvent change;
        lock (_gate)
        {
            _watched = VersionOf(claim);
            change = HasNewer(claim) ? ClusterEvent.None : Set(claim.Key, isDeleted ? null : claim);
        }

        Notify(change, claim);
    }

    /// <summary>Applies a list. Responses that are newer than the list stay.</summary>
    public void Replace(IReadOnlyList<ResourceClaim> claims, IReadOnlyCollection<string> unreadable, string version)
    {
        List<(ClusterEvent Change, ResourceClaim Claim)> changes = [];
        lock (_gate)
        {
            // The list is older than the watch if the store has been restored.
            var listed = long.Parse(version, CultureInfo.InvariantCulture);
            var kept = _claims.Where(c => VersionOf(c.Value) > Math.Max(listed, _watched)).Select(c => c.Key).Concat(unreadable)
                .ToHashSet(StringComparer.Ordinal);
            var (before, allocated) = (_claims.Values.ToList(), Allocated);
            foreach (var claim in claims)
            {
                if (kept.Add(claim.Key)) changes.Add((Set(claim.Key, claim, ref allocated), claim));
            }

            foreach (var gone in before.Where(c => !kept.Contains(c.Key))) changes.Add((Set(gone.Key, null, ref allocated), gone));
            (_watched, Allocated) = (listed, allocated);
        }

        foreach (var (change, claim) in changes) Notify(change, claim);
    }

    public void Clear()
    {
        lock (_gate)
        {
            _claims.Clear();
            _extendedByPod.Clear();
            _pending.Clear();
            (_watched, Allocated) = (0, AllocatedDevices.Empty);
        }
    }

    private static IReadOnlyList<DeviceRequestAllocationResult> Results(AllocationResult? allocation) => allocation?.Devices?.Results ?? [];

    private static bool HaveSameDevices(AllocationResult? a, AllocationResult? b) =>
        (a is null) == (b is null) && Results(a).Select(IdOf).SequenceEqual(Results(b).Select(IdOf));

    private static (string, string, string, string?) IdOf(DeviceRequestAllocationResult r) => (r.Driver, r.Pool, r.Device, r.ShareID);

    private static string? PodOfExtended(ResourceClaim? claim) =>
        claim is not null && DeviceClaims.IsForExtendedResources(claim) ? claim.ControllerRef?.Uid : null;

    private bool HasNewer(ResourceClaim claim) => _claims.TryGetValue(claim.Key, out var known) && VersionOf(known) > VersionOf(claim);

    // Allocated is read without the lock, so it must never show a part of a change.
    private ClusterEvent Set(string key, ResourceClaim? after)
    {
        var allocated = Allocated;
        var change = Set(key, after, ref allocated);
        Allocated = allocated;
        return change;
    }

    private ClusterEvent Set(string key, ResourceClaim? after, ref AllocatedDevices allocated)
    {
        var before = _claims.GetValueOrDefault(key);
        if (before?.ResourceVersion == after?.ResourceVersion && before?.Uid == after?.Uid) return ClusterEvent.None;
        if (after is null) _claims.Remove(key);
        else _claims[key] = after;
        if (PodOfExtended(before) is { } old && _extendedByPod[old].Remove(key) && _extendedByPod[old].Count == 0)
            _extendedByPod.Remove(old);
        if (PodOfExtended(after) is { } pod && !_extendedByPod.TryAdd(pod, [key])) _extendedByPod[pod].Add(key);

        var (had, has) = (before?.Status?.Allocation, after?.Status?.Allocation);
        if (had is not null) allocated = allocated.Without(had);
        if (has is not null) allocated = allocated.With(has);
        return had is null || HaveSameDevices(had, has) ? ClusterEvent.ResourceClaim : ClusterEvent.DevicesFreed;
    }

    private void Notify(ClusterEvent change, ResourceClaim claim)
    {
        if (change == ClusterEvent.None) return;
        _signal.Set();
        Changed?.Invoke(change, claim);
    }
}

/// <summary>Devices that were chosen for a claim, and are not yet known to be stored in it.</summary>
internal sealed class PendingAllocation(ResourceClaim claim, AllocationResult result)
{
    public ResourceClaim Claim => claim;

    public AllocationResult Result => result;

    /// <summary>The version of the claim on which the last write of the allocation was conditional. Null if none was sent.</summary>
    public ResourceClaim? Sent { get; set; }

    /// <summary>Whether the server has confirmed an allocation of the claim.</summary>
    public bool IsSettled { get; set; }
}
