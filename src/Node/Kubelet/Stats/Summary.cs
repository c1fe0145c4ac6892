using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>The document of <c>/stats/summary</c>, as in <c>k8s.io/kubelet/pkg/apis/stats/v1alpha1</c>. Null members are omitted.</summary>
public sealed record Summary(NodeStats Node, IReadOnlyList<PodStats> Pods)
{
    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, SummaryJson.Default.Summary);
}

/// <summary>What nodes, pods and containers have in common.</summary>
public abstract record ResourceStats
{
    public Time? StartTime { get; init; }

    public CpuStats? Cpu { get; init; }

    public MemoryStats? Memory { get; init; }

    public IoStats? Io { get; init; }

    public SwapStats? Swap { get; init; }
}

public sealed record NodeStats(string NodeName) : ResourceStats
{
    public IReadOnlyList<ContainerStats>? SystemContainers { get; init; }

    public NetworkStats? Network { get; init; }

    public FsStats? Fs { get; init; }

    public RuntimeStats? Runtime { get; init; }

    public RlimitStats? Rlimit { get; init; }
}

public sealed record PodStats(PodReference PodRef, IReadOnlyList<ContainerStats> Containers) : ResourceStats
{
    public NetworkStats? Network { get; init; }

    public IReadOnlyList<VolumeStats>? Volume { get; init; }

    [JsonPropertyName("ephemeral-storage")]
    public FsStats? EphemeralStorage { get; init; }

    [JsonPropertyName("process_stats")]
    public ProcessStats? ProcessStats { get; init; }
}

public sealed record ContainerStats(string Name) : ResourceStats
{
    public FsStats? Rootfs { get; init; }

    public FsStats? Logs { get; init; }
}

public sealed record PodReference(string Name, string Namespace, string Uid);

public sealed record CpuStats(Time Time, long UsageNanoCores, long UsageCoreNanoSeconds, PsiStats? Psi);

/// <param name="AvailableBytes">Null if there is no limit.</param>
public sealed record MemoryStats(
    Time Time, long? AvailableBytes, long UsageBytes, long WorkingSetBytes, long RssBytes, long PageFaults, long MajorPageFaults,
    PsiStats? Psi);

public sealed record IoStats(Time Time, PsiStats Psi);

/// <summary>Pressure stall information: how long all or some of the processes have waited for a resource.</summary>
public sealed record PsiStats(PsiData Full, PsiData Some);

/// <param name="Total">In microseconds. The averages are percentages.</param>
public sealed record PsiData(long Total, double Avg10, double Avg60, double Avg300);

public sealed record SwapStats(Time Time, long? SwapAvailableBytes, long SwapUsageBytes);

public sealed record InterfaceStats(string Name, long RxBytes, long RxErrors, long TxBytes, long TxErrors);

/// <summary>Repeats the counters of the default interface.</summary>
public sealed record NetworkStats(
    Time Time, string Name, long RxBytes, long RxErrors, long TxBytes, long TxErrors, IReadOnlyList<InterfaceStats> Interfaces);

/// <summary>What something uses of a file system, and the size and free space of that file system.</summary>
public record FsStats(Time Time, long AvailableBytes, long CapacityBytes, long UsedBytes, long InodesFree, long Inodes, long InodesUsed);

public sealed record VolumeStats : FsStats
{
    public VolumeStats(FsStats usage, string name, PvcReference? claim)
        : base(usage) => (Name, PvcRef) = (name, claim);

    public string Name { get; }

    public PvcReference? PvcRef { get; }
}

public sealed record PvcReference(string Name, string Namespace);

public sealed record RuntimeStats(FsStats ImageFs, FsStats ContainerFs);

public sealed record RlimitStats(Time Time, long Maxpid, long Curproc);

public sealed record ProcessStats([property: JsonPropertyName("process_count")] long ProcessCount);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Summary))]
internal sealed partial class SummaryJson : JsonSerializerContext;
