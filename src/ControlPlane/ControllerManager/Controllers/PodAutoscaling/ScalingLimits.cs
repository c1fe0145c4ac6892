using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>A reason and a message of a condition.</summary>
public readonly record struct Reason(string Name, string Message);

/// <param name="Stabilization">Why earlier recommendations count, or that they do not matter.</param>
/// <param name="IsLimited">Whether the metrics ask for a number that is not allowed.</param>
public sealed record LimitedReplicas(int Replicas, Reason Stabilization, bool IsLimited, Reason Limit);

/// <summary>Limits what the metrics ask for: by earlier recommendations, by the policies, and by the lowest and highest number.
/// Pure.</summary>
public sealed class ScalingLimits(HorizontalPodAutoscalerSpec spec, TimeSpan downscaleStabilization, ScalingHistory history,
    DateTimeOffset now)
{
    private const int LeastLimit = 4;

    /// <param name="current">A number between the lowest and the highest.</param>
    /// <param name="desired">What the metrics ask for.</param>
    public LimitedReplicas Apply(int current, int desired)
    {
        var stable = Stabilize(current, desired);
        var stabilization = stable == desired ? new Reason("ReadyForNewScale", "recommended size matches current size")
            : desired >= current && spec.Behavior is not null
                ? new Reason("ScaleUpStabilized",
                    "recent recommendations were lower than current one, applying the lowest recent recommendation")
                : new Reason("ScaleDownStabilized",
                    "recent recommendations were higher than current one, applying the highest recent recommendation");
        var (replicas, limit) = stable > current ? LimitUp(current, stable)
            : stable < current ? LimitDown(current, stable)
            : (stable, Within);
        return new LimitedReplicas(replicas, stabilization, replicas != stable, limit);
    }

    private static Reason Within => new("DesiredWithinRange", "the desired count is within the acceptable range");

    private int Stabilize(int current, int desired)
    {
        // Without a behavior, the highest recent recommendation counts even if it is above the current number.
        if (spec.Behavior is null) return Recommended(downscaleStabilization, desired).Max();
        var isUp = desired >= current;
        var window = isUp
            ? TimeSpan.FromSeconds(spec.Behavior.ScaleUp?.StabilizationWindowSeconds ?? 0)
            : spec.Behavior.ScaleDown?.StabilizationWindowSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : downscaleStabilization;
        var recent = Recommended(window, desired);
        return isUp ? Math.Max(current, recent.Min()) : Math.Min(current, recent.Max());
    }

    private IEnumerable<int> Recommended(TimeSpan window, int desired) =>
        history.Recommendations.Where(r => now - r.Time < window).Select(r => r.Replicas).Append(desired);

    private (int Replicas, Reason Limit) LimitUp(int current, int desired)
    {
        var rate = Math.Max(current, UpRate(current));
        if (desired <= Math.Min(rate, spec.MaxReplicas)) return (desired, Within);
        return rate < spec.MaxReplicas
            ? (rate, new Reason("ScaleUpLimit", "the desired replica count is increasing faster than the maximum scale rate"))
            : (spec.MaxReplicas, new Reason("TooManyReplicas", "the desired replica count is more than the maximum replica count"));
    }

    private (int Replicas, Reason Limit) LimitDown(int current, int desired)
    {
        var (rate, min) = (Math.Min(current, DownRate(current)), spec.MinReplicas ?? 1);
        if (desired >= Math.Max(rate, min)) return (desired, Within);
        return rate > min
            ? (rate, new Reason("ScaleDownLimit", "the desired replica count is decreasing faster than the maximum scale rate"))
            : (min, new Reason("TooFewReplicas", "the desired replica count is less than the minimum replica count"));
    }

    private int UpRate(int current)
    {
        if (spec.Behavior?.ScaleUp is not { Policies: { Count: > 0 } policies } rules)
            return (int)Math.Clamp(2L * current, LeastLimit, int.MaxValue);
        if (rules.SelectPolicy == "Disabled") return current;
        var limits = policies.Select(p =>
        {
            double start = current - history.Added(p.PeriodSeconds, now);
            return p.Type == "Pods" ? start + p.Value : Math.Ceiling(start * (1 + (p.Value / 100.0)));
        });
        return (int)Math.Clamp(rules.SelectPolicy == "Min" ? limits.Min() : limits.Max(), 0, int.MaxValue);
    }

    private int DownRate(int current)
    {
        if (spec.Behavior?.ScaleDown is not { Policies: { Count: > 0 } policies } rules) return 0;
        if (rules.SelectPolicy == "Disabled") return current;
        var limits = policies.Select(p =>
        {
            double start = current - history.Added(p.PeriodSeconds, now);
            return p.Type == "Pods" ? start - p.Value : Math.Truncate(start * (1 - (p.Value / 100.0)));
        });
        return (int)Math.Clamp(rules.SelectPolicy == "Min" ? limits.Max() : limits.Min(), 0, int.MaxValue);
    }
}
