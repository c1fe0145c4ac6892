using System.Text.Json.Serialization;

namespace MiniKube.Benchmarks.Scale.Results;

internal enum Measure
{
    Call,
    List,
    PodStart,
    DeploymentStart,
}

/// <summary>Kubernetes' limit for the 99th percentile of a measure, in seconds. It has none for the start of a Deployment.</summary>
internal sealed record Objective(Measure Measure, string Name, double Limit)
{
    /// <summary>The creations and deletions of pods per second at which Kubernetes promises its objectives.</summary>
    public const double Churn = 20;

    public static readonly IReadOnlyList<Objective> All =
        [new(Measure.Call, "calls on one object", 1), new(Measure.List, "lists", 30), new(Measure.PodStart, "starts of pods", 5)];

    private static readonly Objective None = new(Measure.DeploymentStart, "from Deployment to Running", double.PositiveInfinity);

    public static Objective Of(Measure measure) => All.FirstOrDefault(objective => objective.Measure == measure) ?? None;
}

/// <summary>The percentiles of one kind of call, or of the starts of pods, in seconds.</summary>
internal sealed record Figure(Measure Measure, string Name, long Count, double P50, double P99)
{
    [JsonIgnore]
    public bool IsMet => P99 <= Objective.Of(Measure).Limit;
}

/// <param name="CpuSeconds">Since the start.</param>
internal sealed record Usage(string Component, double Megabytes, double CpuSeconds);

/// <summary>The state at one moment, and the slowest figure of each measure since the previous sample.</summary>
internal sealed record Sample(double Seconds, string Phase, int Nodes, int Pods, int Running, List<Figure> Slowest, List<Usage> Usage);

internal sealed record LeaderKill(double At, string Member, double? SecondsWithoutLeader = null, bool HasRejoined = false);

/// <param name="Wanted">The nodes or pods that it changes.</param>
internal sealed record Phase(string Name, int Wanted)
{
    public const string Nodes = "nodes", Create = "create", Rollout = "rollout", Resume = "resume", Churn = "churn", Delete = "delete";

    /// <summary>Whether the objectives apply. As in ClusterLoader2, they do not while the nodes register.</summary>
    public bool IsJudged { get; init; } = Name != Nodes;

    public double Start { get; set; }

    public double Seconds { get; set; }

    public int Done { get; set; }

    /// <summary>As Kubernetes counts its churn: a pod that is replaced is one creation and one deletion.</summary>
    [JsonIgnore]
    public int Changes => Name is Rollout or Churn ? 2 * Done : Done;

    public bool IsComplete { get; set; }

    public List<Figure> Slowest { get; set; } = [];

    /// <summary>All requests that the API server has answered, per second.</summary>
    public double RequestRate { get; set; }

    /// <summary>Of Leases, per second.</summary>
    public double RenewalRate { get; set; }

    /// <summary>Responses with 429 or 5xx.</summary>
    public long FailedRequests { get; set; }

    /// <summary>The most threads that the API server's pool had. The originals do not report them.</summary>
    public int Threads { get; set; }

    /// <summary>Those of the API server at the end of the phase.</summary>
    public int Connections { get; set; }

    /// <summary>The watches of pods at the end of the phase.</summary>
    public int Watches { get; set; }
}

internal enum StageKind
{
    /// <summary>The filling of the cluster to the size that was asked for. It is the first stage, unless the cluster was saved.</summary>
    Base,

    /// <summary>The churn in a cluster of that size, which is what Kubernetes' objectives are about.</summary>
    Full,

    Growth,

    /// <summary>The deletion after the churn, or after growth.</summary>
    Deletion,
}

/// <summary>Phases that are judged together, and the size of the cluster that they reach.</summary>
internal sealed record Stage(StageKind Kind, int Nodes, int Pods)
{
    public List<Phase> Phases { get; init; } = [];

    /// <summary>For each measure, the slowest come first.</summary>
    public List<Figure> Figures { get; set; } = [];

    public bool IsComplete { get; set; }

    /// <summary>Of the largest store member, the API server, the scheduler and the controller manager at the same moment.</summary>
    public double PeakMegabytes { get; set; }

    /// <summary>The most pods that were running at a moment when the stage so far met the objectives.</summary>
    public int HeldUpTo { get; set; }
}

/// <summary>Everything that is known about the run of one side. It is stored as JSON.</summary>
/// <param name="Settings">Sentences on the programs, the machine and the options.</param>
internal sealed record RunResult(string Name, List<string> Settings)
{
    public List<Stage> Stages { get; init; } = [];

    public List<Sample> Samples { get; init; } = [];

    public LeaderKill? Kill { get; set; }

    public int LostNodes { get; set; }

    /// <summary>How often the scheduler and the controller manager have stopped leading.</summary>
    public int LostLeases { get; set; }

    /// <summary>Whether the run began with a saved cluster.</summary>
    public bool IsLoaded { get; init; }

    /// <summary>The stage that decides the verdict: the full cluster, or the filling if the run has no churn.</summary>
    [JsonIgnore]
    public Stage? Judged => Stages.Find(stage => stage.Kind == StageKind.Full) ?? Stages.FirstOrDefault();

    /// <summary>The parts of the test that the options have left out.</summary>
    public List<string> Skipped { get; init; } = [];

    /// <summary>Why the run ended early; null if it did not.</summary>
    public string? Ending { get; set; }

    /// <summary>Why the cluster did not grow further, although its last step met the objectives.</summary>
    public string? EndOfGrowth { get; set; }
}
