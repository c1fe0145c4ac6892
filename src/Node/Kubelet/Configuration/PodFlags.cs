using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>How pods are throttled, restarted and shut down, and who may use their images. Each value is null unless it is given.
/// Only the first has a flag.</summary>
public sealed record PodFlags
{
    [Flag("cpu-cfs-quota-period", "The period in which CPU limits are enforced, from 1ms to 1s. The default is 100ms.")]
    public TimeSpan? CpuQuotaPeriod { get; init; }

    public TimeSpan? MaxRestartPeriod { get; init; }

    public IReadOnlyList<ShutdownPeriod>? ShutdownPeriods { get; init; }

    public string? VerificationPolicy { get; init; }

    public string[]? VerificationAllowlist { get; init; }

    public string? SwapBehavior { get; init; }

    public double? MemoryThrottlingFactor { get; init; }

    /// <exception cref="FlagException">A value is invalid.</exception>
    internal PodSettings ToSettings()
    {
        var defaults = new PodSettings();
        var period = CpuQuotaPeriod ?? defaults.CpuQuotaPeriod;
        if (period < TimeSpan.FromMilliseconds(1) || period > TimeSpan.FromSeconds(1))
            throw Invalid(
                $"cpuCFSQuotaPeriod (--cpu-cfs-quota-period) {GoDuration.Format(period)} must be between 1ms and 1sec, inclusive");

        var restart = MaxRestartPeriod ?? defaults.MaxRestartPeriod;
        if (restart < TimeSpan.FromSeconds(1) || restart > defaults.MaxRestartPeriod)
            throw Invalid(
                $"CrashLoopBackOff.MaxContainerRestartPeriod (got: {restart.TotalSeconds} seconds) must be set between 1s and 300s");

        if (SwapBehavior is not (null or "LimitedSwap" or "NoSwap"))
            throw Invalid($"memorySwap.swapBehavior \"{SwapBehavior}\" must be one of: \"\", \"LimitedSwap\" or \"NoSwap\"");

        if (MemoryThrottlingFactor is not (null or (> 0 and <= 1)))
            throw Invalid($"memoryThrottlingFactor {MemoryThrottlingFactor} must be greater than 0 and less than or equal to 1.0");

        try
        {
            return new PodSettings
            {
                CpuQuotaPeriod = period,
                MaxRestartPeriod = restart,
                ShutdownPeriods = ShutdownPeriods ?? [],
                Memory = new MemoryPolicy { HasLimitedSwap = SwapBehavior == "LimitedSwap", ThrottlingFactor = MemoryThrottlingFactor },
                Verification = ImageVerification.Parse(VerificationPolicy, VerificationAllowlist ?? []),
            };
        }
        catch (FormatException e)
        {
            throw Invalid(e.Message);
        }
    }

    private static FlagException Invalid(string problem) => new($"invalid configuration: {problem}");
}

/// <summary>The checked form of <see cref="PodFlags"/>.</summary>
public sealed record PodSettings
{
    public TimeSpan CpuQuotaPeriod { get; init; } = TimeSpan.FromMicroseconds(CgroupLimits.DefaultCpuPeriod);

    /// <summary>The longest delay before a crashed container is started again.</summary>
    public TimeSpan MaxRestartPeriod { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The first such delay.</summary>
    public TimeSpan FirstRestartPeriod => TimeSpan.FromSeconds(Math.Min(10, MaxRestartPeriod.TotalSeconds));

    /// <summary>Empty if a shutdown only tells critical pods from the others.</summary>
    public IReadOnlyList<ShutdownPeriod> ShutdownPeriods { get; init; } = [];

    public MemoryPolicy Memory { get; init; } = MemoryPolicy.Default;

    public ImageVerification Verification { get; init; } = ImageVerification.Default;
}
