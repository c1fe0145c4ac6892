namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>The settings of evictions, other than the hard thresholds.</summary>
public sealed record EvictionPolicy
{
    public EvictionThresholds Soft { get; init; } = EvictionThresholds.None;

    /// <summary>By signal, how long its soft threshold must be met before pods are evicted.</summary>
    public IReadOnlyDictionary<string, TimeSpan> SoftGracePeriods { get; init; } = new Dictionary<string, TimeSpan>();

    /// <summary>The longest grace period of a pod in a soft eviction. If it is negative, the pod's own counts.</summary>
    public int MaxPodGraceSeconds { get; init; }

    /// <summary>How much must be free beyond a threshold before it stops causing evictions.</summary>
    public EvictionThresholds MinimumReclaim { get; init; } = EvictionThresholds.None;

    /// <summary>How long a pressure is reported after it has ended.</summary>
    public TimeSpan TransitionPeriod { get; init; }

    /// <summary>Whether the hard thresholds of the configuration file were completed with the defaults.</summary>
    public bool MergesDefaults { get; init; }
}

/// <summary>When unused images are removed.</summary>
public sealed record ImagePolicy
{
    /// <summary>The disk usage at which the removal begins; 100 for never.</summary>
    public int HighPercent { get; init; } = 85;

    /// <summary>The disk usage at which it ends.</summary>
    public int LowPercent { get; init; } = 80;

    /// <summary>An image that was used or first seen more recently is kept.</summary>
    public TimeSpan MinimumAge { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>An image that has been unused for longer is removed from any disk; zero for no limit.</summary>
    public TimeSpan MaximumAge { get; init; }
}
