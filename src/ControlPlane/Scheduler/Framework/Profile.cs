namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>The plugins for one scheduler name by extension point, in the order in which they run.</summary>
public sealed record Profile(string SchedulerName)
{
    public const string DefaultName = "default-scheduler";

    public required IQueueSortPlugin QueueSort { get; init; }

    public IReadOnlyList<IPreEnqueuePlugin> PreEnqueue { get; init; } = [];

    public IReadOnlyList<IPreFilterPlugin> PreFilter { get; init; } = [];

    public IReadOnlyList<IFilterPlugin> Filter { get; init; } = [];

    public IReadOnlyList<IPostFilterPlugin> PostFilter { get; init; } = [];

    public IReadOnlyList<IPreScorePlugin> PreScore { get; init; } = [];

    public IReadOnlyList<WeightedScore> Score { get; init; } = [];

    public IReadOnlyList<IReservePlugin> Reserve { get; init; } = [];

    public IReadOnlyList<IPermitPlugin> Permit { get; init; } = [];

    public IReadOnlyList<IPreBindPlugin> PreBind { get; init; } = [];

    public IReadOnlyList<IBindPlugin> Bind { get; init; } = [];

    public IReadOnlyList<IPostBindPlugin> PostBind { get; init; } = [];

    /// <summary>Null if the scheduler has none.</summary>
    public IExtenders? Extenders { get; init; }

    /// <summary>The percentage of nodes that are enough to choose from. Null for that of the scheduler.</summary>
    public int? PercentageOfNodesToScore { get; init; }

    /// <summary>The hints of the profile's plugins, by plugin.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<EventHint>> Hints { get; init; } = new Dictionary<string, IReadOnlyList<EventHint>>();
}

/// <param name="Weight">The factor for the plugin's score of 0 to 100.</param>
public sealed record WeightedScore(IScorePlugin Plugin, int Weight);
