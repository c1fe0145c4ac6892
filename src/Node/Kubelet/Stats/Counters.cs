namespace MiniKube.Node.Kubelet.Stats;

/// <summary>The CPU and memory counters of a cgroup or a process. Memory is in bytes.</summary>
public sealed record Counters(long CpuNanoseconds, long Usage, long WorkingSet, long Rss, long PageFaults, long MajorPageFaults)
{
    /// <summary>Null if the memory is not limited.</summary>
    public long? Limit { get; init; }

    public long Swap { get; init; }

    /// <summary>Null if swap is not limited separately.</summary>
    public long? SwapLimit { get; init; }

    /// <summary>Only cgroup v2 has the pressures, and only if the kernel tracks them.</summary>
    public PsiStats? CpuPressure { get; init; }

    public PsiStats? MemoryPressure { get; init; }

    public PsiStats? IoPressure { get; init; }

    /// <summary>For containers without a cgroup of their own, such as those of gVisor.</summary>
    public static Counters Of(Cri.ContainerStats stats)
    {
        static long Value(Cri.UInt64Value? number) => (long)(number?.Value ?? 0);
        var memory = stats.Memory ?? new();
        var workingSet = Value(memory.WorkingSetBytes);
        return new(Value(stats.Cpu?.UsageCoreNanoSeconds), Math.Max(workingSet, Value(memory.UsageBytes)), workingSet,
            Value(memory.RssBytes), Value(memory.PageFaults), Value(memory.MajorPageFaults));
    }
}
