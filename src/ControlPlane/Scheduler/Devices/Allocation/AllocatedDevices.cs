using System.Collections.Immutable;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>The devices that claims hold. Immutable. Holders are counted, so a device that passes from one claim to another stays held
/// in whichever order the two changes arrive. Administrative access holds nothing.</summary>
internal sealed class AllocatedDevices
{
    private readonly ImmutableDictionary<DeviceId, DeviceUse> _uses;

    private AllocatedDevices(ImmutableDictionary<DeviceId, DeviceUse> uses) => _uses = uses;

    public static AllocatedDevices Empty { get; } = new(ImmutableDictionary<DeviceId, DeviceUse>.Empty);

    public AllocatedDevices With(AllocationResult allocation) => Add(allocation, 1);

    /// <summary>Undoes one call of <see cref="With"/>.</summary>
    public AllocatedDevices Without(AllocationResult allocation) => Add(allocation, -1);

    /// <summary>Null if the device is free.</summary>
    public DeviceUse? UseOf(DeviceId device) => _uses.TryGetValue(device, out var use) ? use : null;

    private AllocatedDevices Add(AllocationResult allocation, int sign)
    {
        var uses = _uses;
        foreach (var result in allocation.Devices?.Results ?? [])
        {
            if (result.AdminAccess == true) continue;
            var id = new DeviceId(result.Driver, result.Pool, result.Device);
            var use = uses.GetValueOrDefault(id, DeviceUse.None).Add(result, sign);
            uses = use is { Owners: <= 0, Shares: <= 0 } ? uses.Remove(id) : uses.SetItem(id, use);
        }

        return new(uses);
    }
}

/// <param name="Owners">The allocations of the whole device.</param>
/// <param name="Consumed">What the shares take of each capacity, in billionths.</param>
internal sealed record DeviceUse(int Owners, int Shares, ImmutableDictionary<string, Int128> Consumed)
{
    public static DeviceUse None { get; } = new(0, 0, ImmutableDictionary<string, Int128>.Empty);

    public DeviceUse Add(DeviceRequestAllocationResult result, int sign)
    {
        if (result.ShareID is null) return this with { Owners = Owners + sign };
        var consumed = Consumed;
        foreach (var (name, amount) in result.ConsumedCapacity ?? ImmutableDictionary<string, Quantity>.Empty)
            consumed = consumed.SetItem(name, consumed.GetValueOrDefault(name) + (sign * amount.NanoValue));
        return new(Owners, Shares + sign, consumed);
    }
}
