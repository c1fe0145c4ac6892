using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>How much of a device's capacity a demand consumes.</summary>
internal static class CapacityPolicy
{
    /// <summary>The request, rounded up to what the policy allows; without a request, the default or else everything.</summary>
    /// <returns>Null if the request is above all that the policy allows.</returns>
    public static Quantity? Consumed(Demand demand, string name, DeviceCapacity capacity)
    {
        if (demand.Capacity is not { } requests || !requests.TryGetValue(name, out var requested))
            return capacity.RequestPolicy?.Default ?? capacity.Value ?? Quantity.Zero;
        return capacity.RequestPolicy switch
        {
            { ValidRange: { } range } => RoundUp(requested, range),
            { ValidValues: { Count: > 0 } values } => values.Where(v => v >= requested).Min(v => (Quantity?)v),
            _ => requested,
        };
    }

    private static Quantity? RoundUp(Quantity requested, CapacityRequestPolicyRange range)
    {
        var min = range.Min ?? Quantity.Zero;
        var rounded = requested < min ? min : requested;
        if (requested > min && range.Step is { Sign: > 0 } step)
        {
            var steps = (requested.NanoValue - min.NanoValue + step.NanoValue - 1) / step.NanoValue;
            if (steps > long.MaxValue) return null;
            rounded = min + (step * (long)steps);
        }

        return rounded > range.Max ? null : rounded;
    }
}
