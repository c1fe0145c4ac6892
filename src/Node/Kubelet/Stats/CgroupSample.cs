namespace MiniKube.Node.Kubelet.Stats;

/// <summary>One measurement of the node, of all pods together, or of a pod, a sandbox or a container.</summary>
/// <param name="Id">The path of its cgroup; <c>/</c> for the node.</param>
/// <param name="Counters">Null if it has no cgroup, like a sandbox without a process.</param>
public sealed record CgroupSample(string Id, Counters? Counters, DateTimeOffset Started, DateTimeOffset Measured)
{
    public const string NodeId = "/";

    public string Namespace { get; init; } = "";

    public string Pod { get; init; } = "";

    public string Container { get; init; } = "";

    /// <summary>The runtime's ID of a container or a sandbox.</summary>
    public string Name { get; init; } = "";

    public string Image { get; init; } = "";

    public CgroupDetails? Details { get; init; }

    /// <summary>Only the node and sandboxes have interfaces, so that no traffic of a pod is counted twice.</summary>
    public IReadOnlyList<LinkCounters> Links { get; init; } = [];

    public bool IsPod => Pod.Length > 0 && Name.Length == 0;
}

/// <summary>What only <c>/metrics/cadvisor</c> shows of a cgroup. Null where the kernel does not tell. Memory is in bytes.</summary>
public sealed record CgroupDetails
{
    public double? UserSeconds { get; init; }

    public double? SystemSeconds { get; init; }

    public long? Shares { get; init; }

    public long? PeriodMicroseconds { get; init; }

    /// <summary>Null without a CPU limit.</summary>
    public CpuThrottling? Throttling { get; init; }

    public long? Cache { get; init; }

    public long? MappedFiles { get; init; }

    public long? PeakMemory { get; init; }

    public long? MemoryLimitHits { get; init; }

    public long? OomKills { get; init; }

    public long? Threads { get; init; }

    public IReadOnlyList<DiskCounters> Disks { get; init; } = [];
}

public sealed record CpuThrottling(long QuotaMicroseconds, long? Periods, long? ThrottledPeriods, double? ThrottledSeconds);

/// <param name="Device">Such as <c>/dev/sda</c>.</param>
public sealed record DiskCounters(string Device, long Reads, long ReadBytes, long Writes, long WrittenBytes);

public sealed record LinkCounters(string Name, Traffic Received, Traffic Sent);

public sealed record Traffic(long Bytes, long Packets, long Errors, long Dropped);
