using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>A published device. It lives until its pool changes, and so do the results of selectors that it remembers.</summary>
internal sealed class PoolDevice(ResourceSliceSpec slice, Device spec)
{
    private const int MaxRememberedResults = 32;

    private volatile SelectorResult[] _results = [];

    public DeviceId Id { get; } = new(slice.Driver, slice.Pool!.Name, spec.Name);

    public Device Spec => spec;

    public bool IsShareable => spec.AllowMultipleAllocations == true;

    public NodeReach Reach => slice.PerDeviceNodeSelection == true ? NodeReach.Of(spec) : NodeReach.Of(slice);

    /// <summary>Set only while the pool is constructed.</summary>
    public CounterUse[] Counters { get; set; } = [];

    public Int128 UseOf(SharedCounter counter)
    {
        foreach (var use in Counters)
        {
            if (use.Counter == counter) return use.Amount;
        }

        return 0;
    }

    /// <summary>Thread-safe: if two threads add results at once, one result is lost and computed again later.</summary>
    public SelectorResult ResultOf(CompiledSelector selector, Deadline deadline)
    {
        var results = _results;
        foreach (var known in results)
        {
            if (known.Expression == selector.Expression) return known;
        }

        deadline.ThrowIfPassed();
        var result = selector.Evaluate(slice.Driver, spec);
        _results = [result, .. results.Take(MaxRememberedResults - 1)];
        return result;
    }
}

/// <summary>Identifies a device in the cluster. The hash code is stored, because every pod looks up thousands of devices.</summary>
internal sealed record DeviceId(string Driver, string Pool, string Device)
{
    private readonly int _hash = HashCode.Combine(Driver, Pool, Device);

    public override int GetHashCode() => _hash;
}

/// <summary>A resource from which the partitions of a device draw, such as the memory of a GPU. Amounts are in billionths.</summary>
internal sealed class SharedCounter(string name, Int128 total)
{
    public string Name => name;

    public Int128 Total => total;

    /// <summary>The devices that draw from it when they are allocated, on any node.</summary>
    public List<PoolDevice> Consumers { get; } = [];
}

internal sealed record CounterUse(SharedCounter Counter, Int128 Amount);
