using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>What is written into a pod's cgroup; null leaves the kernel's default.</summary>
/// <param name="CpuShares">Relative weight, 2 to 262144, 1024 per CPU.</param>
/// <param name="CpuQuotaMicroseconds">CPU time in each <see cref="CpuPeriod"/>.</param>
/// <param name="MemoryBytes">Hard memory limit.</param>
/// <param name="Pids">Largest number of processes.</param>
public sealed record CgroupLimits(long CpuShares, long? CpuQuotaMicroseconds, long? MemoryBytes, long? Pids = null)
{
    public const long DefaultCpuPeriod = 100_000;

    /// <summary>The kernel accepts quotas below 2^44 microseconds.</summary>
    private const long MaxQuota = (1L << 44) - 1;

    /// <summary>In microseconds.</summary>
    public long CpuPeriod { get; init; } = DefaultCpuPeriod;

    /// <summary>A pod gets no pages of a size that is not listed.</summary>
    public HugePages HugePages { get; init; } = HugePages.None;

    public static long SharesFor(long milliCpu) => milliCpu <= 0 ? 2 : Math.Clamp(milliCpu * 1024 / 1000, 2, 262_144);

    /// <summary>Quota for a CPU limit, within the range that the kernel accepts (from 1 ms); zero means unlimited.</summary>
    public static long QuotaFor(long milliCpu, long period = DefaultCpuPeriod) =>
        milliCpu <= 0 ? 0 : Math.Max(Math.Min(milliCpu, MaxQuota * 1000 / period) * period / 1000, 1000);

    /// <summary>The limits of a whole pod: a limit exists only if the pod itself or every container has one.</summary>
    /// <param name="pids">The limit of the node for the processes and threads of a pod.</param>
    public static CgroupLimits ForPod(Pod pod, long? pids = null, long cpuPeriod = DefaultCpuPeriod)
    {
        var spec = pod.Spec ?? new PodSpec();
        var requests = PodResources.Requests(pod);
        var limits = PodResources.Limits(spec).Where(l => IsLimited(spec, l.Key)).ToDictionary(StringComparer.Ordinal);
        var qos = QosClass.Of(pod);
        if (qos == QosClass.BestEffort) return new CgroupLimits(2, null, null, pids) { HugePages = HugePages.In(requests) };
        var cpuLimit = Amount.Milli(limits, "cpu") ?? 0;
        var cpuRequest = Amount.Milli(requests, "cpu") ?? cpuLimit;
        var memory = Amount.Units(limits, "memory");
        long? quota = cpuLimit > 0 ? QuotaFor(cpuLimit, cpuPeriod) : null;
        return new CgroupLimits(SharesFor(cpuRequest), quota, memory > 0 ? memory : null, pids)
        {
            CpuPeriod = cpuPeriod,
            HugePages = HugePages.In(requests),
        };
    }

    /// <summary>Ordinary init containers run in the pod's cgroup too. A container without a limit, or with a limit of 0,
    /// must not get that of the others.</summary>
    private static bool IsLimited(PodSpec spec, string resource) =>
        Amount.Milli(spec.Resources?.Limits, resource) > 0
        || (spec.Containers ?? []).Concat(spec.InitContainers ?? []).All(c => Amount.Milli(c.Resources?.Limits, resource) > 0);

    /// <summary>The CRI form of a container's requests and limits.</summary>
    public static Cri.LinuxContainerResources ForContainer(Pod pod, Container container, long nodeMemoryBytes, bool hasCgroupV2 = false,
        bool canLimitSwap = false, long cpuPeriod = DefaultCpuPeriod, MemoryPolicy? memory = null)
    {
        memory ??= MemoryPolicy.Default;
        var limits = InheritedLimits.Effective(pod, container).Limits;
        var cpuLimit = Amount.Milli(limits, "cpu") ?? 0;
        var cpuRequest = Amount.Milli(container.Resources?.Requests, "cpu") ?? cpuLimit;
        var resources = new Cri.LinuxContainerResources
        {
            CpuPeriod = cpuPeriod,
            CpuQuota = QuotaFor(cpuLimit, cpuPeriod),
            CpuShares = SharesFor(cpuRequest),
            MemoryLimitInBytes = Amount.Units(limits, "memory") ?? 0,
            OomScoreAdj = OomScore.Of(pod, container, nodeMemoryBytes),
        };
        // An OOM kill ends all processes of the container. Runtimes refuse this setting on cgroup v1.
        if (hasCgroupV2) resources.Unified["memory.oom.group"] = "1";
        if (hasCgroupV2 && memory.ThrottleOf(pod, container) is { } high) resources.Unified["memory.high"] = high;
        // Cgroup v1 limits only the sum of memory and swap, so containers get no swap there.
        if (canLimitSwap && hasCgroupV2) resources.Unified["memory.swap.max"] = $"{memory.SwapOf(pod, container, nodeMemoryBytes)}";
        else if (canLimitSwap) resources.MemorySwapLimitInBytes = resources.MemoryLimitInBytes;
        resources.HugepageLimits.AddRange(HugePageLimits(pod, container));
        return resources;
    }

    /// <summary>Unlike in Kubernetes, only the sizes that the pod requests are listed, so that other pods start even if the runtime cannot
    /// use the controller. The pod's cgroup denies the other sizes.</summary>
    private static IEnumerable<Cri.HugepageLimit> HugePageLimits(Pod pod, Container container)
    {
        var (own, ofPod) = (HugePages.In(container.Resources?.Limits).Bytes, HugePages.In(pod.Spec?.Resources?.Limits).Bytes);
        return HugePages.In(PodResources.Requests(pod)).Bytes.Where(pages => pages.Value > 0).Select(pages => new Cri.HugepageLimit
        {
            PageSize = HugePages.KernelName(pages.Key),
            Limit = (ulong)own.GetValueOrDefault(pages.Key, ofPod.GetValueOrDefault(pages.Key)),
        });
    }
}
