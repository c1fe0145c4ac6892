using MiniKube.Benchmarks.Scale.Load;
using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks.Scale;

/// <summary>The options of <c>mk bench scale</c>.</summary>
internal sealed record ScaleOptions : IBenchmarkOptions
{
    /// <summary>What one simulator can register.</summary>
    private const int MaxNodes = 10_000;

    private static readonly string Artifacts = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", ".."));

    [Flag("nodes", "The number of simulated nodes. The default is 5000.")]
    public int? GivenNodes { get; init; }

    [Flag("pods", "The number of pods in the whole cluster. The default is 30 for each node.")]
    public int? GivenPods { get; init; }

    [Flag("rate", "The most pods that are created, replaced or deleted in a second.")]
    public double Rate { get; init; } = 200;

    [Flag("max-starting", "Hold back while more than this many pods are not yet running, or not yet gone.")]
    public int MaxStarting { get; init; } = 200;

    [Flag("rollout", "The share of the pods that is rolled out.")]
    public double Rollout { get; init; } = 0.1;

    [Flag("churn", "For how long 20 pods a second are created or deleted in the full cluster, if it has enough of them.")]
    public TimeSpan Churn { get; init; } = TimeSpan.FromMinutes(5);

    [Flag("save", "Keep the filled cluster in this folder, instead of deleting its pods.")]
    public string? GivenSave { get; init; }

    [Flag("load", "Begin with a copy of the cluster that --save has kept in this folder, instead of filling one.")]
    public string? GivenLoad { get; init; }

    [Flag("grow", "After the churn, add this many nodes and 30 pods for each, again and again, until an objective is missed.")]
    public int Grow { get; init; }

    [Flag("skip", "What to leave out: kill, rollout, churn, delete.")]
    public IReadOnlyList<string> Skip { get; init; } = [];

    [Flag("time-limit", "The longest time for each side, once it is ready. The default is enough for 20 pods a second, and at least 2h.")]
    public TimeSpan? GivenTimeLimit { get; init; }

    [Flag("output", "The folder for the page, the results and the logs. The stores keep their data there during the run.")]
    public string Output { get; init; } = Path.Combine(Artifacts, "scale");

    [Flag("bundle", ProgramForm.BundleHelp)]
    public string Bundle { get; init; } = Path.Combine(Artifacts, "bundle");

    [Flag("only", "Run only one side: ours or originals.")]
    public string Only { get; init; } = "";

    [Flag("etcd", "Path to etcd. The originals run if all four are given.")]
    public string Etcd { get; init; } = "";

    [Flag("kube-apiserver", "Path to kube-apiserver.")]
    public string KubeApiServer { get; init; } = "";

    [Flag("kube-scheduler", "Path to kube-scheduler.")]
    public string KubeScheduler { get; init; } = "";

    [Flag("kube-controller-manager", "Path to kube-controller-manager.")]
    public string KubeControllerManager { get; init; } = "";

    public string Save => GivenSave ?? "";

    public string Load => GivenLoad ?? "";

    public int Nodes => GivenNodes ?? 5000;

    public int Pods => GivenPods ?? Nodes * LoadPlan.PodsPerNode;

    /// <summary>By default, the time of all phases at the lowest rate that passes, and half an hour for nodes and lists.</summary>
    public TimeSpan TimeLimit => GivenTimeLimit
        ?? TimeSpan.FromHours(Math.Clamp((Pods * (2 + Rollout) / Math.Min(Rate, Objective.Churn) / 3600) + 0.5 + Churn.TotalHours, 2, 24));

    public bool RunsOurs => Only != "originals";

    public bool RunsOriginals => Only != "ours" && Etcd.Length > 0;

    /// <summary>The keys of the sides that run.</summary>
    public IEnumerable<string> Sides => [.. RunsOurs ? ["ours"] : (string[])[], .. RunsOriginals ? ["originals"] : (string[])[]];

    public string? Validate()
    {
        if (Nodes is < 1 or > MaxNodes) return "--nodes must be between 1 and 10000";
        if (Pods < 1 || Pods > Nodes * 100)
            return $"--pods must be between 1 and {Nodes * 100}: it is the total for the cluster, and a node takes at most 100";
        if (Rate is not (>= 1 and <= 100_000)) return "--rate must be between 1 and 100000";
        if (MaxStarting < 1) return "--max-starting must be at least 1";
        if (Rollout is not (> 0 and <= 1)) return "--rollout must be greater than 0 and at most 1";
        if (Grow is < 0 or > MaxNodes) return "--grow must be between 0 and 10000";
        if (TimeLimit <= TimeSpan.Zero || TimeLimit > TimeSpan.FromDays(1)) return "--time-limit must be greater than 0 and at most 24h";
        if (Output.Length == 0 || Bundle.Length == 0) return "--output and --bundle must not be empty";
        if (GivenSave is "" || GivenLoad is "") return "--save and --load must not be empty";
        if (Churn < TimeSpan.FromSeconds(1) || Churn > TimeSpan.FromHours(1)) return "--churn must be between 1s and 1h";
        if (Save.Length > 0 && (Grow > 0 || Load.Length > 0)) return "--save cannot be combined with --grow or --load";
        if (Load.Length > 0 && (GivenNodes ?? GivenPods) is not null) return "--load decides the size, so leave out --nodes and --pods";
        if (Load.Length > 0 && Skip.Contains(Phase.Churn)) return "--load with --skip churn leaves nothing to judge";
        string[] originals = [Etcd, KubeApiServer, KubeScheduler, KubeControllerManager];
        if (originals.Contains("") && (Only == "originals" || originals.Any(path => path.Length > 0)))
            return "the originals need all of --etcd, --kube-apiserver, --kube-scheduler and --kube-controller-manager";
        return BenchmarkCommand.Choose("skip", Skip, "kill", "rollout", "churn", "delete")
            ?? BenchmarkCommand.Choose("only", Only.Length > 0 ? [Only] : [], "ours", "originals");
    }
}
