namespace MiniKube.Testing.Exploring;

/// <summary>What all runs of a search share: the user's input, and what the runs without faults have shown.</summary>
/// <param name="Template">Each run has a copy of this cluster.</param>
internal sealed record Experiment(TestCluster Template, TestOperator Operator, Func<TestCluster, CancellationToken, Task> Scenario,
    ExploreOptions Options)
{
    /// <summary>The state in which a run may end without waiting any longer. Null for the first.</summary>
    public Expectation? Expected { get; init; }

    /// <summary>The same for each <see cref="Pause"/>.</summary>
    public IReadOnlyList<Expectation> Pauses { get; init; } = [];

    /// <summary>The resources that the operator watches when it is ready. With an upgrade, a second list is for the new operator.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<string>> Watched { get; init; } = [];

    /// <summary>Whether the operator never stops using a processor. Runs then do not wait for that.</summary>
    public bool AlwaysComputes { get; init; }

    /// <summary>The objects that it changes before the scenario, as <see cref="Write.Target"/>.</summary>
    public IReadOnlyList<string> WrittenAtStart { get; init; } = [];

    /// <summary>The URLs of the webhooks that nobody serves. The host does not wait for them.</summary>
    public IReadOnlyList<string> DeadWebhooks { get; init; } = [];

    public IReadOnlyList<SavedKey> Keys { get; init; } = [];

    /// <summary>See <see cref="State.RandomNames"/>.</summary>
    public IReadOnlyList<string> RandomNames { get; init; } = [];

    /// <summary>False for an operator that polls. Null while that is not known.</summary>
    public bool? Watches { get; init; }

    /// <summary>For how long nothing must happen before a fault is released.</summary>
    public TimeSpan HoldPeriod { get; init; }

    /// <summary>The number of writes in a run without faults.</summary>
    public int UsualWrites { get; init; } = 1000;

    /// <summary>Whether a failure is being confirmed. The scenario's waits for rest then last as long as the patience.</summary>
    public bool IsConfirming { get; init; }

    /// <summary>All that is not compared, at the end or between steps.</summary>
    public IEnumerable<string> Noise => Expected!.Noise.Select(noisy => noisy.ToString()).Order(StringComparer.Ordinal).Concat(
        Pauses.SelectMany((pause, i) => pause.Noise.Except(Expected.Noise).Select(noisy => AfterStep(i) + noisy)));

    /// <summary>A wrong state between two steps is reported only if the end is right.</summary>
    public Failure? FailureOf(Outcome run) => Different(Expected?.DifferencesOf(run.State), "") ?? run.Failure
        ?? Pauses.Zip(run.Pauses, (expected, pause) => expected.DifferencesOf(pause.State))
            .Select((lines, i) => Different(lines, AfterStep(i)))
            .FirstOrDefault(failure => failure is not null);

    private static string AfterStep(int index) => FormattableString.Invariant($"after step {index + 1}: ");

    private static Failure? Different(List<string>? lines, string prefix) =>
        lines is [_, ..] ? new(FindingKind.DifferentState, string.Join('\n', lines.Select(line => prefix + line))) : null;
}

/// <summary>How a run has gone wrong.</summary>
internal sealed record Failure(FindingKind Kind, string Problem)
{
    /// <summary>Equal for failures that are reported together. Only a difference has no details that vary between runs.</summary>
    public (FindingKind, string) Group => (Kind, Kind == FindingKind.DifferentState ? Problem
        : string.Concat(Problem.Split('\n').Take(Kind == FindingKind.NeverAtRest ? 2 : 1).SelectMany(line => line).Where(char.IsLetter)));
}
