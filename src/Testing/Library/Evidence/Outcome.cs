using System.Text;
using MiniKube.Testing.Comparing;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Evidence;

/// <summary>The end of a run.</summary>
/// <param name="User">That of the operator. After an upgrade, it is that of the new operator.</param>
/// <param name="State">Null if the run did not get that far.</param>
/// <param name="Failure">Anything but a difference, which depends on what is known about noise.</param>
/// <param name="Writes">Those of all clients since the operator was first started.</param>
internal sealed record Outcome(string User, bool Fired, State? State, Failure? Failure, IReadOnlyList<JournalEntry> Writes,
    IReadOnlyList<ResourceReads> Reads)
{
    /// <summary>The user of the operator before an upgrade.</summary>
    public string FirstUser { get; init; } = User;

    /// <summary>The sequence number of the last write before the scenario.</summary>
    public long ScenarioStart { get; init; }

    public IReadOnlyList<Pause> Pauses { get; init; } = [];

    /// <summary>The sequence number of the last write before the new operator was started. Null without an upgrade.</summary>
    public long? UpgradeStart { get; init; }

    /// <summary>What an upgrade has done to the objects that were there before it.</summary>
    public IReadOnlyList<Disruption> Disruptions { get; init; } = [];

    /// <summary>The resources that each release of the operator watches when it is ready. Only the first run has them.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Watched { get; init; } = [];

    /// <summary>Whether the operator never stops using a processor.</summary>
    public bool AlwaysComputes { get; init; }

    /// <summary>Whether the search or the host stood still for some seconds, which may have changed the course of the run.</summary>
    public bool WasStalled { get; init; }

    public IReadOnlyList<string> DeadWebhooks { get; init; } = [];

    /// <summary>The operator's gets and lists. Only the runs without faults have them.</summary>
    public IReadOnlyList<JournalEntry> ReadRequests { get; init; } = [];

    /// <summary>The names of the answers that got no call. Only the runs without faults have them.</summary>
    public IReadOnlyList<string> UncalledAnswers { get; init; } = [];

    public IReadOnlyList<SavedKey> Keys { get; init; } = [];

    public IReadOnlyList<Remark> Remarks { get; init; } = [];

    /// <summary>What the operator's roles allow. Only the first run has it.</summary>
    public IReadOnlyList<Grant> Grants { get; init; } = [];

    public IReadOnlyList<Permission> UsedPermissions { get; init; } = [];

    /// <summary>The write that the fault has hit, or at which it began. Null if the fault follows the scenario.</summary>
    public JournalEntry? Hit { get; init; }

    /// <summary>Whether the fault has dropped the response to <see cref="Hit"/>, so the operator took that write for a failure.</summary>
    public bool HasLostResponse { get; init; }

    /// <summary>Whether a restart of the operator has repaired the run's failure. Null if that was not tried.</summary>
    public bool? Heals { get; init; }

    /// <summary>Empty for a run with a fault in which all went well.</summary>
    public RunRecord Record { get; init; } = RunRecord.Empty;

    public TimeSpan Duration { get; init; }

    public IEnumerable<string> WrittenAtStart =>
        Writes.Where(write => write.User == FirstUser && write.Changed && write.Sequence <= ScenarioStart).Select(write => write.Target);

    /// <summary>The writes at which faults are tried. With an upgrade, these are the writes after the new operator's start.</summary>
    public IEnumerable<JournalEntry> SearchedWrites => Writes.Where(write => !(write.Sequence <= UpgradeStart));

    public bool IsOfOperator(JournalEntry write) => write.User == User || write.User == FirstUser;

    /// <summary>The error for a run after which the search cannot go on.</summary>
    public SearchException Error(string message)
    {
        var text = new StringBuilder(message).Append("\n\n")
            .Section("The last writes", Excerpts.OfWrites(this), int.MaxValue)
            .Section("The operator", Excerpts.OfLog(Record), int.MaxValue)
            .Section("Warnings", [.. Remarks.Where(remark => remark.What is "").Select(remark => remark.Detail)]);
        return new SearchException(text.ToString().TrimEnd(), Record);
    }
}

/// <summary>The end of a call of <see cref="TestCluster.WaitBetweenStepsAsync"/>.</summary>
/// <param name="State">Null if it is not to be compared.</param>
internal sealed record Pause(long Sequence, State? State);
