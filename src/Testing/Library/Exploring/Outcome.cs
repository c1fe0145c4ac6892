using System.Text;

namespace MiniKube.Testing.Exploring;

/// <summary>The end of a run.</summary>
/// <param name="User">That of the operator.</param>
/// <param name="State">Null if the run did not get that far.</param>
/// <param name="Failure">Anything but a difference, which depends on what is known about noise.</param>
/// <param name="Writes">Those of all clients since the operator was first started.</param>
internal sealed record Outcome(string User, bool Fired, State? State, Failure? Failure, IReadOnlyList<Write> Writes,
    IReadOnlyList<Reads> Reads)
{
    /// <summary>The sequence number of the last write before the scenario.</summary>
    public long ScenarioStart { get; init; }

    public IReadOnlyList<Pause> Pauses { get; init; } = [];

    /// <summary>The sequence number of the last write before the new operator was started. Null without an upgrade.</summary>
    public long? UpgradeStart { get; init; }

    /// <summary>Only the first run has it. See <see cref="Experiment.Watched"/>.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Watched { get; init; } = [];

    /// <summary>See <see cref="Experiment.AlwaysComputes"/>.</summary>
    public bool AlwaysComputes { get; init; }

    /// <summary>Whether the search or the host stood still for some seconds. A failure of such a run may not be the operator's.</summary>
    public bool WasStalled { get; init; }

    public IReadOnlyList<string> DeadWebhooks { get; init; } = [];

    public IReadOnlyList<SavedKey> Keys { get; init; } = [];

    /// <summary>Why the operator has ended by itself after its start, while it was not cut off.</summary>
    public IReadOnlyList<string> Exits { get; init; } = [];

    public string? RecoveredPanic { get; init; }

    /// <summary>What the operator can do to files of the machine that its volumes should hide.</summary>
    public string? VolumeWarning { get; init; }

    /// <summary>Empty for a run with a fault in which all went well.</summary>
    public RunRecord Record { get; init; } = RunRecord.Empty;

    public TimeSpan Duration { get; init; }

    public IEnumerable<string> WrittenAtStart =>
        Writes.Where(write => write.User == User && write.Changed && write.Sequence <= ScenarioStart).Select(write => write.Target);

    public IReadOnlyList<string> Output => [.. Record.Log.TakeLast(Report.MaxLines).Select(Report.Shorten)];

    /// <summary>Those of the operator and the scenario that changed something or were refused.</summary>
    public IReadOnlyList<string> LastWrites =>
    [
        .. Writes.Where(write => (write.User == User || write.OfUser) && (write.Changed || write.Reason is not null))
            .TakeLast(Report.MaxLines).Select(write => $"{(write.User == User ? "operator" : "scenario")}: {write}"),
    ];

    /// <summary>The error for a run after which the search cannot go on.</summary>
    public TestClusterException Error(string message) => new(new StringBuilder(message).Append("\n\n")
        .Section("The last writes", LastWrites).Section("The operator", Output).ToString().TrimEnd())
    {
        Run = Record,
    };
}

/// <summary>The end of a call of <see cref="TestCluster.WaitBetweenStepsAsync"/>.</summary>
/// <param name="State">Null if it is not to be compared.</param>
internal sealed record Pause(long Sequence, State? State);
