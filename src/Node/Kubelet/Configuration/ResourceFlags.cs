using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>The flags for reservations, soft eviction and the removal of images. Each is null unless it is given.</summary>
public sealed record ResourceFlags
{
    [Flag("kube-reserved",
        "Resources that are reserved for the components of Kubernetes: cpu=200m,memory=500Mi,ephemeral-storage=1Gi,pid=1000")]
    public string[]? KubeReserved { get; init; }

    [Flag("system-reserved", "Resources that are reserved for the machine's other programs, in the form of --kube-reserved.")]
    public string[]? SystemReserved { get; init; }

    [Flag("enforce-node-allocatable", "Whether the reservations lower the limits of all pods together: pods (the default) or none.")]
    public string[]? EnforceNodeAllocatable { get; init; }

    [Flag("eviction-soft", "Thresholds that cause evictions only after their grace period: memory.available<1.5Gi,…")]
    public string[]? EvictionSoft { get; init; }

    [Flag("eviction-soft-grace-period", "How long each soft threshold must be met before pods are evicted: memory.available=1m30s,…")]
    public string[]? EvictionSoftGracePeriod { get; init; }

    [Flag("eviction-max-pod-grace-period", "The most seconds that a pod has to end in a soft eviction. If negative, the pod decides.")]
    public int? EvictionMaxPodGracePeriod { get; init; }

    [Flag("eviction-minimum-reclaim", "How much is freed beyond a threshold once it has been met: imagefs.available=2Gi,…")]
    public string[]? EvictionMinimumReclaim { get; init; }

    [Flag("eviction-pressure-transition-period", "How long the node reports a pressure after it has ended. The default is 5m.")]
    public TimeSpan? EvictionPressureTransitionPeriod { get; init; }

    /// <summary>A field of the file that has no flag.</summary>
    public bool MergeDefaultEvictionSettings { get; init; }

    [Flag("image-gc-high-threshold",
        "The percent of disk usage at which unused images are removed. The default is 85; 100 turns this off.")]
    public int? ImageGCHighThreshold { get; init; }

    [Flag("image-gc-low-threshold", "The percent of disk usage down to which unused images are removed. The default is 80.")]
    public int? ImageGCLowThreshold { get; init; }

    [Flag("minimum-image-ttl-duration", "How long an image must be unused before it can be removed. The default is 2m.")]
    public TimeSpan? ImageMinimumGCAge { get; init; }

    /// <summary>A field of the file that has no flag.</summary>
    public TimeSpan? ImageMaximumGCAge { get; init; }

    /// <exception cref="FlagException">A value is invalid.</exception>
    internal Reservations ToReservations() => new(Reserved("kube-reserved", KubeReserved), Reserved("system-reserved", SystemReserved))
    {
        IsEnforced = EnforceNodeAllocatable?.Distinct().ToArray() switch
        {
            null or ["pods"] => true,
            [] or ["none"] => false,
            var items => throw Invalid("enforceNodeAllocatable (--enforce-node-allocatable) "
                + $"\"{string.Join(',', items)}\" is not supported; it must be either pods or none"),
        },
    };

    /// <inheritdoc cref="ToReservations"/>
    internal EvictionPolicy ToEvictionPolicy()
    {
        var soft = EvictionThresholds.Parse(EvictionSoft ?? [], "eviction-soft", '<');
        var periods = GracePeriods(EvictionSoftGracePeriod ?? []);
        if (soft.Signals.FirstOrDefault(signal => !periods.ContainsKey(signal)) is { } missing)
            throw new FlagException($"grace period must be specified for the soft eviction threshold {missing}");
        return new EvictionPolicy
        {
            Soft = soft,
            SoftGracePeriods = periods,
            MaxPodGraceSeconds = EvictionMaxPodGracePeriod ?? 0,
            MinimumReclaim = EvictionThresholds.Parse(EvictionMinimumReclaim ?? [], "eviction-minimum-reclaim", '='),
            TransitionPeriod = NotNegative("evictionPressureTransitionPeriod", EvictionPressureTransitionPeriod) ?? TimeSpan.FromMinutes(5),
            MergesDefaults = MergeDefaultEvictionSettings,
        };
    }

    /// <inheritdoc cref="ToReservations"/>
    internal ImagePolicy ToImagePolicy()
    {
        const string High = "imageGCHighThresholdPercent (--image-gc-high-threshold)";
        const string Low = "imageGCLowThresholdPercent (--image-gc-low-threshold)";
        var defaults = new ImagePolicy();
        var (high, low) = (ImageGCHighThreshold ?? defaults.HighPercent, ImageGCLowThreshold ?? defaults.LowPercent);
        var minimum = NotNegative("imageMinimumGCAge", ImageMinimumGCAge) ?? defaults.MinimumAge;
        var maximum = NotNegative("imageMaximumGCAge", ImageMaximumGCAge) ?? defaults.MaximumAge;
        if (high is < 0 or > 100) throw Invalid($"{High} {high} must be between 0 and 100, inclusive");
        if (low is < 0 or > 100) throw Invalid($"{Low} {low} must be between 0 and 100, inclusive");
        if (low >= high) throw Invalid($"{Low} {low} must be less than {High} {high}");
        if (maximum > TimeSpan.Zero && maximum <= minimum)
            throw Invalid(
                $"imageMaximumGCAge {GoDuration.Format(maximum)} must be greater than imageMinimumGCAge {GoDuration.Format(minimum)}");
        return new ImagePolicy { HighPercent = high, LowPercent = low, MinimumAge = minimum, MaximumAge = maximum };
    }

    private static Dictionary<string, Quantity> Reserved(string flag, string[]? items)
    {
        var reserved = new Dictionary<string, Quantity>(StringComparer.Ordinal);
        foreach (var item in items ?? [])
        {
            FlagException Refused(string problem) => new($"invalid argument \"{item}\" for \"--{flag}\" flag: {problem}");
            if (item.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var text]) throw Refused("must be resource=quantity");
            if (name is not ("cpu" or "memory" or "ephemeral-storage" or Reservations.Pids))
                throw Refused($"cannot reserve \"{name}\" resource");
            if (!Quantity.TryParse(text, out var quantity)) throw Refused($"failed to parse quantity \"{text}\" for \"{name}\" resource");
            reserved[name] = quantity.MilliValue >= 0 ? quantity : throw Refused($"resource quantity for \"{name}\" cannot be negative");
        }
        return reserved;
    }

    private static Dictionary<string, TimeSpan> GracePeriods(string[] items)
    {
        var periods = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        foreach (var item in items)
        {
            if (item.Split('=', 2, StringSplitOptions.TrimEntries) is not [var signal, var text]
                || !EvictionThresholds.AllSignals.Contains(signal) || !GoDuration.TryParse(text, out var period) || period < TimeSpan.Zero)
                throw new FlagException($"invalid argument \"{item}\" for \"--eviction-soft-grace-period\" flag: must be signal=duration");
            periods[signal] = period;
        }
        return periods;
    }

    private static TimeSpan? NotNegative(string field, TimeSpan? value) =>
        value < TimeSpan.Zero ? throw Invalid($"{field} must not be negative") : value;

    private static FlagException Invalid(string problem) => new($"invalid configuration: {problem}");
}
