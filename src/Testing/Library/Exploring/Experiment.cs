using System.Text;

namespace MiniKube.Testing.Exploring;

/// <summary>What all runs of a search share: the user's input, and what the runs without faults have shown.</summary>
/// <param name="Template">Each run has a copy of this cluster.</param>
internal sealed record Experiment(TestCluster Template, TestOperator Operator, Func<TestCluster, CancellationToken, Task> Scenario,
    ExploreOptions Options)
{
    /// <summary>The state in which a run may end without waiting any longer. Null for the first.</summary>
    public State? Expected { get; init; }

    public IReadOnlySet<NoisyField> Noise { get; init; } = new HashSet<NoisyField>();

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
}

/// <summary>How a run has gone wrong.</summary>
internal sealed record Failure(FindingKind Kind, string Problem)
{
    /// <summary>Equal for failures that are reported together. Only a difference has no details that vary between runs.</summary>
    public (FindingKind, string) Group => (Kind, Kind == FindingKind.DifferentState ? Problem
        : string.Concat(Problem.Split('\n').Take(Kind == FindingKind.NeverAtRest ? 2 : 1).SelectMany(line => line).Where(char.IsLetter)));

    public static Failure Of(FindingKind kind, Exception error) =>
        new(kind, $"{error.GetType().Name}: {error.Message}".ReplaceLineEndings("\n"));
}

/// <summary>The end of a run.</summary>
/// <param name="User">That of the operator.</param>
/// <param name="State">Null if the run did not get that far.</param>
/// <param name="Failure">Anything but a difference, which depends on what is known about noise.</param>
/// <param name="Writes">Those of all clients since the operator was first started.</param>
internal sealed record Outcome(string User, bool Fired, State? State, Failure? Failure, IReadOnlyList<Write> Writes,
    IReadOnlyList<Reads> Reads, IReadOnlyList<string> Output)
{
    /// <summary>Those of the operator and the scenario that changed something or were refused.</summary>
    public IReadOnlyList<string> LastWrites =>
    [
        .. Writes.Where(write => (write.User == User || write.IsOfUser) && (write.Changed || write.Reason is not null))
            .TakeLast(Report.MaxLines).Select(write => $"{(write.User == User ? "operator" : "scenario")}: {write}"),
    ];

    /// <summary>The error for a run after which the search cannot go on.</summary>
    public TestClusterException Error(string message) => new(new StringBuilder(message).Append("\n\n")
        .Section("The last writes", LastWrites).Section("The operator", Output).ToString().TrimEnd());
}
