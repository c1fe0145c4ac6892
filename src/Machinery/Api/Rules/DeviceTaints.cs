using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Which taints of a device a request tolerates.</summary>
public static class DeviceTaints
{
    /// <summary>The rule is the same as for the taints of nodes.</summary>
    public static bool Tolerates(DeviceToleration toleration, DeviceTaint taint) =>
        new Toleration { Key = toleration.Key, Operator = toleration.Operator, Value = toleration.Value, Effect = toleration.Effect }
            .Tolerates(new Taint { Key = taint.Key, Value = taint.Value, Effect = taint.Effect });

    public static bool Selects(DeviceTaintRule rule, string driver, string pool, string device) =>
        rule.Spec?.DeviceSelector is { } selector
        && (selector.Driver ?? driver) == driver && (selector.Pool ?? pool) == pool && (selector.Device ?? device) == device;

    /// <summary>The first taint that keeps the device from being allocated, or null. <c>None</c> and unknown effects do not.</summary>
    public static DeviceTaint? FirstUntolerated(IReadOnlyList<DeviceToleration>? tolerations, IReadOnlyList<DeviceTaint>? taints)
    {
        foreach (var taint in taints ?? [])
        {
            if (taint.Effect is "NoSchedule" or "NoExecute" && !(tolerations ?? []).Any(t => Tolerates(t, taint))) return taint;
        }

        return null;
    }
}
