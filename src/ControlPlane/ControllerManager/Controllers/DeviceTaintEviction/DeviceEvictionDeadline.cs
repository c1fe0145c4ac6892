using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DeviceTaintEviction;

/// <summary>Computes when pods must stop using a device because of its NoExecute taints.</summary>
internal static class DeviceEvictionDeadline
{
    /// <summary>Null if they may keep it.</summary>
    /// <param name="pool">The slices of the device's pool. Only the newest generation counts.</param>
    public static DateTimeOffset? For(DeviceRequestAllocationResult allocated, IReadOnlyCollection<ResourceSlice> pool) => Newest(pool)
        .SelectMany(slice => slice.Devices ?? []).Where(device => device.Name == allocated.Device)
        .SelectMany(EvictingTaints).Min(taint => For(taint, allocated.Tolerations ?? []));

    public static IEnumerable<ResourceSliceSpec> Newest(IEnumerable<ResourceSlice> pool) => pool.Select(slice => slice.Spec)
        .OfType<ResourceSliceSpec>().GroupBy(slice => slice.Pool?.Generation).MaxBy(generation => generation.Key)?.AsEnumerable() ?? [];

    /// <summary>The deadline that the rule sets if its effect is NoExecute.</summary>
    public static DateTimeOffset? For(DeviceRequestAllocationResult allocated, DeviceTaintRule rule) =>
        rule.Spec?.Taint is { } taint && DeviceTaints.Selects(rule, allocated.Driver, allocated.Pool, allocated.Device)
            ? For(taint with { Effect = Taints.NoExecute }, allocated.Tolerations ?? [])
            : null;

    private static IEnumerable<DeviceTaint> EvictingTaints(Device device) => (device.Taints ?? []).Where(t => t.Effect == Taints.NoExecute);

    /// <summary>As in Kubernetes, only a toleration that names the effect prevents or delays an eviction.</summary>
    private static DateTimeOffset? For(DeviceTaint taint, IReadOnlyList<DeviceToleration> tolerations)
    {
        var periods = tolerations.Where(t => t.Effect == Taints.NoExecute && DeviceTaints.Tolerates(t, taint))
            .Select(t => t.TolerationSeconds).ToList();
        if (periods.Contains(null)) return null;
        return (taint.TimeAdded?.Value ?? DateTimeOffset.UnixEpoch).PlusSeconds(Math.Max(0, periods.Min() ?? 0));
    }
}
