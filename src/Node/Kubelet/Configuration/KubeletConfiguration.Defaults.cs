using System.Text.Json.Nodes;

namespace MiniKube.Node.Kubelet.Configuration;

public sealed partial class KubeletConfiguration
{
    /// <summary>The flags that <c>--default-flags</c> can name, each with its field and a function that removes it.</summary>
    private static readonly Dictionary<string, (string Field, Func<KubeletOptions, KubeletOptions> Remove)> Defaultable = new()
    {
        ["kube-reserved"] = ("kubeReserved", o => o with { Resources = o.Resources with { KubeReserved = null } }),
        ["eviction-hard"] = ("evictionHard", o => o with { EvictionHard = null }),
        ["eviction-pressure-transition-period"] =
            ("evictionPressureTransitionPeriod", o => o with { Resources = o.Resources with { EvictionPressureTransitionPeriod = null } }),
        ["image-gc-high-threshold"] =
            ("imageGCHighThresholdPercent", o => o with { Resources = o.Resources with { ImageGCHighThreshold = null } }),
        ["shutdown-grace-period"] = ("shutdownGracePeriod", o => o with { ShutdownGracePeriod = null }),
        ["shutdown-grace-period-critical-pods"] =
            ("shutdownGracePeriodCriticalPods", o => o with { ShutdownGracePeriodCriticalPods = null }),
    };

    /// <summary>Removes the flags that are only defaults, and for which the file has a value.</summary>
    private KubeletOptions WithoutDefaults(KubeletOptions flags)
    {
        foreach (var name in flags.DefaultFlags)
        {
            if (!Defaultable.TryGetValue(name, out var flag))
                throw new FormatException($"--default-flags cannot name {name}, only {string.Join(", ", Defaultable.Keys)}");
            var isReplaced = flag.Field.StartsWith("shutdownGracePeriod", StringComparison.Ordinal)
                && _root[ShutdownByPriority] is JsonArray { Count: > 0 };
            if (isReplaced || !Unset.Contains($"{_root[flag.Field]}")) flags = flag.Remove(flags);
        }
        return flags;
    }
}
