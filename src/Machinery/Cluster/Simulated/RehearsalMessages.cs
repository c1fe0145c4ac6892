using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Cluster.Simulated;

/// <summary>What a fault does to a workload, from the mildest to the worst. From <see cref="Outage"/> on, it is a finding.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<Harm>))]
public enum Harm
{
    Unharmed,

    /// <summary>Unharmed in the copy, but the scheduler could have chosen in a way that harms it.</summary>
    AtRisk,
    NotJudged,

    /// <summary>For a while, no pod is ready, or fewer than the workload needs.</summary>
    Outage,

    /// <summary>An operator's budget holds the drain, and the operator can end that by moving the pod.</summary>
    WaitsForOperator,

    /// <summary>Some pods are ready, but fewer than the workload needs, until somebody acts or the drained node is back.</summary>
    Degraded,
    BlocksDrain,

    /// <summary>No pod is ready until somebody acts.</summary>
    Down,

    /// <summary>A volume is removed with its node.</summary>
    LosesData,
}

/// <summary>The parts of a report, in their order.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CauseCategory>))]
public enum CauseCategory
{
    LosesData,
    StopsUpgrade,

    /// <summary>The control plane, a webhook or DNS.</summary>
    AffectsCluster,

    /// <summary>The workload has replicas or a budget, and still falls below its need.</summary>
    BuiltToSurvive,
    StaysDown,
    NoBudget,
    SingleReplica,
}

/// <summary>The loss or the drain of some nodes. Each loss starts from the copy, and each drain from the drain before it.</summary>
public sealed record RehearsalFault(string Name, IReadOnlyList<string> Nodes, bool IsDrain)
{
    /// <summary>Whether new nodes are added before the drain, and the drained nodes are removed.</summary>
    public bool ReplacesNodes { get; init; }

    /// <summary>The zones that are gone with these nodes, so that no new node can start there.</summary>
    public IReadOnlyList<string>? LostZones { get; init; }
}

/// <summary>The first line that <c>mk rehearse</c> sends to its host. One line follows for each object, and then one for each change.
/// </summary>
/// <param name="Unread">The kinds that the cluster may have, and the copy lacks.</param>
/// <param name="KeepIn">A file that gets the copy in the form of <see cref="SeedFile"/>.</param>
public sealed record RehearsalRequest(
    IReadOnlyList<RehearsalFault> Faults, IReadOnlyList<string> Unread, int Objects, int Changes, string? KeepIn)
{
    /// <summary>If the folder of a new simulated cluster has a file of this name, the cluster starts with its objects.</summary>
    public const string SeedFile = "seed";

    /// <summary>What a support bundle has in place of addresses and secrets.</summary>
    public const string Mask = "***HIDDEN***";

    /// <summary>The release of Kubernetes that the copy emulates. If null, it is the current one.</summary>
    public string? Release { get; init; }

    /// <summary>Whether an autoscaler may add nodes. If null, the copy decides.</summary>
    public bool? HasAutoscaler { get; init; }

    public IReadOnlyList<StatedNeed>? Needs { get; init; }
}

/// <summary>How many ready pods the owner says that a workload needs.</summary>
/// <param name="Workload">As in a verdict, or without the kind. A <c>*</c> stands for any text.</param>
public sealed record StatedNeed(string Workload, int Pods);

/// <param name="Workload">Such as <c>Deployment shop/web</c>.</param>
/// <param name="Before">The number of ready pods without the fault.</param>
/// <param name="After">The number of ready pods when the cluster has come to rest with the fault.</param>
/// <param name="Summary">Such as <c>down for about 6 minutes</c>.</param>
public sealed record WorkloadVerdict(string Workload, Harm Harm, int Before, int After, string Summary)
{
    /// <summary>The weaknesses that may show in the real upgrade, although the copy passes it.</summary>
    public const string ScaledDown = "scaled down", UntriedRevision = "untried revision";

    /// <summary>A short name that is the same for all faults that show the same weakness.</summary>
    public string? Weakness { get; init; }

    /// <summary>A title that is the same for all verdicts with one cause, also in other workloads.</summary>
    public string? Cause { get; init; }

    /// <summary>Set for a finding. It is <see cref="CauseCategory.StopsUpgrade"/> also for a block that is not judged.</summary>
    public CauseCategory? Category { get; init; }

    /// <summary>Whether the workload stays below its need until somebody acts.</summary>
    public bool IsLasting { get; init; }

    /// <summary>The operator's object in which a change must be made, such as <c>Prometheus k8s</c>.</summary>
    public string? ManagedBy { get; init; }

    public string? Reason { get; init; }

    public string? Advice { get; init; }

    /// <summary>Whether pods compete for room, so that the scheduler may choose another way in the real cluster.</summary>
    public bool MayDiffer { get; init; }
}

/// <param name="Verdicts">Only for the workloads whose pods the fault has touched. A drain can have several for one workload.</param>
public sealed record FaultOutcome(string Fault, IReadOnlyList<WorkloadVerdict> Verdicts)
{
    /// <summary>Stands for the changes of <c>--apply</c>, which can do harm by themselves.</summary>
    public const string OfChange = "applying the change";

    public bool IsDrain { get; init; }
}

/// <summary>A workload with pods that are not ready before any fault.</summary>
/// <param name="IsDown">Whether it has fewer ready pods than it needs.</param>
public sealed record UnreadyWorkload(string Workload, int Ready, int Pods, bool IsDown);

/// <summary>A line that the host sends. It has the workloads when the copy is at rest, or an outcome, or an error.</summary>
public sealed record RehearsalMessage
{
    public IReadOnlyList<string>? Workloads { get; init; }

    public IReadOnlyList<UnreadyWorkload>? Unready { get; init; }

    public IReadOnlyList<string>? Notes { get; init; }

    public FaultOutcome? Outcome { get; init; }

    public string? Error { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RehearsalRequest))]
[JsonSerializable(typeof(RehearsalMessage))]
public sealed partial class RehearsalJson : JsonSerializerContext;
