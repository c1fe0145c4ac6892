using MiniKube.Testing.Evidence;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing;

/// <summary>The options of <see cref="SearchExtensions.ExploreAsync"/>. On a busy machine, the quiet period and the patience are up to five
/// times as long as they say.</summary>
public sealed record ExploreOptions
{
    /// <summary>The user or service account of the operator. By default it is <c>operator</c>, who may do everything. A
    /// <see cref="LocalProgram"/> has the service account of its pod instead.</summary>
    public TestUser? User { get; init; }

    /// <summary>Prepares the cluster of each run before the operator starts, for what cannot be applied as a manifest.</summary>
    public Func<TestCluster, CancellationToken, Task>? Setup { get; init; }

    /// <summary>Throws if something is wrong at the end of a run. It may be called more than once, and must not change anything.</summary>
    public Func<TestCluster, CancellationToken, Task>? Check { get; init; }

    /// <summary>Objects and fields that are not compared, as <c>RESOURCE[/NAME][:PATH]</c>, in which <c>*</c> stands for any text:
    /// <c>widgets:status.attempts</c>, <c>configmaps/cache-*</c>. Paths are written as in a finding. With <c>pods:metadata.uid</c>, it
    /// does not matter whether a pod was deleted and made again.</summary>
    public IReadOnlyList<string> Ignore { get; init; } = [];

    /// <summary>Runs only the fault with this name, as a finding prints it, or those that match a pattern such as <c>crash *</c>.
    /// The search throws if none of them fires.</summary>
    public string? Only { get; init; }

    /// <summary>The names or patterns of faults that are not run.</summary>
    public IReadOnlyList<string> Skip { get; init; } = [];

    /// <summary>For how long nothing must happen before a fault is released, and before the state is compared. The default is 0.3 seconds.
    /// </summary>
    public TimeSpan QuietPeriod { get; init; } = TimeSpan.FromSeconds(0.3);

    /// <summary>For how long a state must stay as it is to count as final, unless it is the expected one. It must be longer than the
    /// operator's longest pause before a retry. The default is 10 seconds.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long each part of a run may take: starting or stopping the operator, the scenario, and coming to rest. The default is
    /// two minutes.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>How many operators may run at once. The default is 16. Use 1 if the operator needs a fixed port.</summary>
    public int Parallelism { get; init; } = 16;

    /// <summary>Gets a line for each run that has ended.</summary>
    public Action<string>? Log { get; init; }

    /// <summary>Whether a known finding covers a symptom. Null if none is known.</summary>
    internal Func<Symptom, bool>? Accepts { get; init; }

    /// <summary>How long the run that confirms a wrong state waits at least, so that the operator's timers can repair it.</summary>
    internal TimeSpan Horizon { get; init; }

    /// <summary>The patience of the runs that confirm a failure.</summary>
    internal TimeSpan ConfirmingPatience => Patience * 2;

    internal Wording Wording { get; init; } = Wording.CSharp;

    /// <summary>Further names or patterns like <see cref="Only"/>.</summary>
    internal IReadOnlyList<string> MoreOnly { get; init; } = [];

    internal IEnumerable<string> Selectors => MoreOnly.Prepend(Only).OfType<string>();

    /// <summary>Whether the search ends as soon as it knows its faults.</summary>
    internal bool OnlyLists { get; init; }

    internal Shard? Shard { get; init; }

    /// <summary>The runs of an earlier search that are not repeated, by their keys.</summary>
    internal IReadOnlyDictionary<string, PassedRun> Passed { get; init; } = new Dictionary<string, PassedRun>();

    /// <summary>What the scenario does between its calls of <see cref="TestCluster.WaitBetweenStepsAsync"/>.</summary>
    internal IReadOnlyList<string> StepNames { get; init; } = [];

    /// <summary>The index of the step that upgrades the operator, which must be the last. Null without an upgrade.</summary>
    internal int? UpgradeStep { get; init; }

    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(Ignore);
        ArgumentNullException.ThrowIfNull(Skip);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(QuietPeriod, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(Patience, QuietPeriod);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(Parallelism, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Patience, TimeSpan.FromHours(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Timeout, TimeSpan.FromHours(10));
    }
}
