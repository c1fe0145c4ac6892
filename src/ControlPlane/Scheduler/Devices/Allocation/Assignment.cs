using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

internal readonly record struct Pick(Demand Demand, PoolDevice Device);

/// <summary>The devices picked so far on one node, and the rules for picking another. Everything is derived from the list of picks, so
/// removing the last one undoes it.</summary>
internal sealed class Assignment(PoolDevice[] devices, AllocatedDevices allocated, Deadline deadline)
{
    /// <summary>The most results that the API accepts in the status of a claim.</summary>
    public const int MaxDevicesPerClaim = 32;

    private Dictionary<Demand, PoolDevice[]>? _all;
    private Dictionary<SharedCounter, Int128>? _unallocated;

    public List<Pick> Picks { get; } = [];

    public PoolDevice[] Devices => devices;

    public Deadline Deadline => deadline;

    /// <summary>Decides which devices a demand in the mode <c>All</c> stands for. Must be called before the first pick.</summary>
    public void ResolveAll(Demand demand) => (_all ??= [])[demand] = Array.FindAll(devices, device => Mismatch(demand, device) switch
    {
        null => HasCapacity(demand, device),
        { IsError: true } error => throw new AllocationException(error.Text),
        _ => false,
    });

    /// <summary>The devices among which the demand chooses.</summary>
    public PoolDevice[] Choices(Demand demand) => demand.WantsAll ? _all![demand] : devices;

    /// <summary>How many devices the demand needs. <c>All</c> needs at least one.</summary>
    public int Count(Demand demand) => int.CreateSaturating(Math.Max(1, demand.WantsAll ? _all![demand].Length : demand.Spec.Count ?? 1));

    /// <summary>How many more devices the claim's status can hold.</summary>
    public int RoomIn(int claim)
    {
        var room = MaxDevicesPerClaim;
        foreach (var pick in Picks) room -= pick.Demand.Claim == claim ? 1 : 0;
        return room;
    }

    /// <summary>Why the device cannot be picked now; null if it can. Further picks never make an unusable device usable.</summary>
    public Obstacle? Check(Demand demand, PoolDevice device)
    {
        if (IsInUse(demand, device)) return Obstacle.InUse;
        if (Mismatch(demand, device) is { } mismatch) return mismatch;
        if (device.Spec.Taints is { } taints && DeviceTaints.FirstUntolerated(demand.Spec.Tolerations, taints) is { } taint)
            return new Obstacle($"with untolerated taint {taint.Key}");
        if (!HasCapacity(demand, device)) return Obstacle.Capacity;
        return HasCounters(device) ? Violation(demand, device) : Obstacle.Counters;
    }

    /// <summary>The first selector that rejects the device or fails on it.</summary>
    public Obstacle? Mismatch(Demand demand, PoolDevice device)
    {
        foreach (var selector in demand.Selectors)
        {
            var result = device.ResultOf(selector.Compiled, deadline);
            if (result.IsMatch) continue;
            var (driver, pool, name) = device.Id;
            return result.Error is null
                ? selector.Mismatch
                : new($"{selector.Origin} on device {driver}/{pool}/{name}: {result.Error}", IsError: true);
        }

        return null;
    }

    /// <summary>What is left of one capacity of a device, in billionths.</summary>
    public Int128 Left(PoolDevice device, string name)
    {
        var capacity = device.Spec.Capacity![name];
        var left = capacity.Value?.NanoValue ?? 0;
        if (!device.IsShareable) return left;
        foreach (var pick in Picks)
        {
            if (pick.Device == device) left -= CapacityPolicy.Consumed(pick.Demand, name, capacity)!.Value.NanoValue;
        }

        return allocated.UseOf(device.Id) is { } use && use.Consumed.TryGetValue(name, out var consumed) ? left - consumed : left;
    }

    /// <summary>What is left of a counter, in billionths.</summary>
    public Int128 Left(SharedCounter counter)
    {
        if (!(_unallocated ??= []).TryGetValue(counter, out var left))
        {
            left = counter.Total;
            foreach (var device in counter.Consumers) left -= allocated.UseOf(device.Id) is null ? 0 : device.UseOf(counter);
            _unallocated[counter] = left;
        }

        for (var i = 0; i < Picks.Count; i++)
        {
            if (!IsAlreadyShared(Picks[i].Device, i)) left -= Picks[i].Device.UseOf(counter);
        }

        return left;
    }

    /// <summary>Administrative access ignores other claims. A device that is no longer shareable is in use while it has shares.</summary>
    private bool IsInUse(Demand demand, PoolDevice device)
    {
        if (!demand.IsAdmin && allocated.UseOf(device.Id) is { } use && (use.Owners > 0 || !device.IsShareable)) return true;
        if (device.IsShareable) return false;
        foreach (var pick in Picks)
        {
            if (pick.Device == device && (!demand.IsAdmin || pick.Demand.Claim == demand.Claim)) return true;
        }

        return false;
    }

    /// <summary>For a device that cannot be shared, a request for capacity is only a minimum size.</summary>
    private bool HasCapacity(Demand demand, PoolDevice device)
    {
        if (demand.Capacity is null && !device.IsShareable) return true;
        if (device.Spec.Capacity is not { } capacities) return demand.Capacity is not { Count: > 0 };
        foreach (var (name, capacity) in capacities)
        {
            if (CapacityPolicy.Consumed(demand, name, capacity) is not { } amount || amount.NanoValue > Left(device, name)) return false;
        }

        return demand.Capacity?.Keys.All(capacities.ContainsKey) ?? true;
    }

    private bool HasCounters(PoolDevice device)
    {
        foreach (var use in device.Counters)
        {
            if (use.Amount > Left(use.Counter)) return IsAlreadyShared(device, Picks.Count);
        }

        return true;
    }

    /// <summary>Only the first share of a device consumes its counters.</summary>
    private bool IsAlreadyShared(PoolDevice device, int earlierPicks)
    {
        if (!device.IsShareable) return false;
        for (var i = 0; i < earlierPicks; i++)
        {
            if (Picks[i].Device == device) return true;
        }

        return allocated.UseOf(device.Id) is not null;
    }

    private Obstacle? Violation(Demand demand, PoolDevice device)
    {
        foreach (var constraint in demand.Constraints)
        {
            if (constraint.ValueOf(device) is not { } value) return constraint.Missing;
            foreach (var pick in Picks)
            {
                if (Array.IndexOf(pick.Demand.Constraints, constraint) < 0) continue;
                var isSame = constraint.ValueOf(pick.Device) == value;
                if (isSame == constraint.IsDistinct) return Obstacle.Constraint;
                if (isSame) break; // The other picks have this value too.
            }
        }

        return null;
    }
}
