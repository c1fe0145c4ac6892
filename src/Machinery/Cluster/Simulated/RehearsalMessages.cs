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

    /// <summary>No pod is ready for a while.</summary>
    Outage,
    Degraded,
    BlocksDrain,

    /// <summary>No pod is ready until somebody acts.</summary>
    Down,
}

/// <summary>The loss of some nodes, or the drain of one. Each loss starts from the copy, and each drain from the drain before it.</summary>
public sealed record RehearsalFault(string Name, IReadOnlyList<string> Nodes, bool IsDrain);

/// <summary>The first line that <c>mk rehearse</c> sends to its host. One line follows for each object, and then one for each change.
/// </summary>
/// <param name="Unread">The kinds that the cluster may have, and the copy lacks.</param>
/// <param name="KeepIn">A file that gets the copy in the form of <see cref="SeedFile"/>.</param>
public sealed record RehearsalRequest(
    IReadOnlyList<RehearsalFault> Faults, IReadOnlyList<string> Unread, int Objects, int Changes, string? KeepIn)
{
    /// <summary>If the folder of a new simulated cluster has a file of this name, the cluster starts with its objects.</summary>
    public const string SeedFile = "seed";
}

/// <param name="Workload">Such as <c>Deployment shop/web</c>.</param>
/// <param name="Before">The number of ready pods without the fault.</param>
/// <param name="After">The number of ready pods when the cluster has come to rest with the fault.</param>
/// <param name="Summary">Such as <c>down for about 6 minutes</c>.</param>
public sealed record WorkloadVerdict(string Workload, Harm Harm, int Before, int After, string Summary)
{
    /// <summary>A short name that is the same for all faults that show the same weakness.</summary>
    public string? Weakness { get; init; }

    public string? Reason { get; init; }

    public string? Advice { get; init; }

    /// <summary>Whether pods compete for room, so that the scheduler may choose another way in the real cluster.</summary>
    public bool MayDiffer { get; init; }
}

/// <param name="Verdicts">Only for the workloads whose pods the fault has touched.</param>
public sealed record FaultOutcome(string Fault, IReadOnlyList<WorkloadVerdict> Verdicts)
{
    /// <summary>Stands for the changes of <c>--apply</c>, which can do harm by themselves.</summary>
    public const string OfChange = "applying the change";
}

/// <summary>A line that the host sends. It has the workloads when the copy is at rest, or an outcome, or an error.</summary>
public sealed record RehearsalMessage
{
    public IReadOnlyList<string>? Workloads { get; init; }

    public IReadOnlyList<string>? Notes { get; init; }

    public FaultOutcome? Outcome { get; init; }

    public string? Error { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RehearsalRequest))]
[JsonSerializable(typeof(RehearsalMessage))]
public sealed partial class RehearsalJson : JsonSerializerContext;
