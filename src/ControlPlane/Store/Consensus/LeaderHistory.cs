using System.Globalization;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>One change of the leader, as this member saw it.</summary>
/// <param name="At">When, by this member's clock.</param>
/// <param name="Term">The new term.</param>
/// <param name="Leader">The new leader; 0 for none.</param>
/// <param name="Reason">A description of the cause.</param>
public sealed record LeaderChange(DateTimeOffset At, ulong Term, ulong Leader, string Reason);

/// <summary>Reports leader changes. Thread-safe.</summary>
internal interface ILeaderHistory
{
    /// <summary>The last changes, newest first.</summary>
    IReadOnlyList<LeaderChange> LeaderChanges { get; }

    /// <summary>How long a write takes on this member's disk, and how long the current one has been taking.</summary>
    (TimeSpan Average, TimeSpan Stall) Disk { get; }
}

/// <summary>The last leader changes with their reasons. Written by one thread, read by any.</summary>
internal sealed class LeaderHistory(TimeProvider time, MetricRegistry metrics)
{
    private const int Kept = 20;

    private readonly Counter _changes = metrics.Counter(
        "mk_store_leader_changes_total", "Changes of the leader as this member saw them, by reason.", "reason");
    private volatile IReadOnlyList<LeaderChange> _list = [];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<LeaderChange> List => _list;

    /// <param name="cause">The cause according to the core.</param>
    /// <param name="handOverReason">Why this member gave up leadership itself; null if it did not.</param>
    public LeaderChange Add(LeaderInfo now, LeaderCause cause, string? handOverReason) =>
        Add(now, Describe(now, cause, handOverReason), handOverReason is not null && !now.IsLeader ? "handed_over" : Label(cause.Kind));

    public LeaderChange AddAside(LeaderInfo now, string why) => Add(now, $"this member has stepped aside because {why}", "stepped_aside");

    private LeaderChange Add(LeaderInfo now, string reason, string label)
    {
        var change = new LeaderChange(time.GetUtcNow(), now.Term, now.LeaderId, reason);
        _list = [change, .. _list.Take(Kept - 1)];
        _changes.With(label).Increment();
        return change;
    }

    private static string Describe(LeaderInfo now, LeaderCause cause, string? handOverReason)
    {
        string member = cause.Member.ToString("x", CultureInfo.InvariantCulture);
        if (now.IsLeader)
        {
            return cause.Kind switch
            {
                LeaderCauseKind.HandedOver => $"elected because {member} handed over leadership",
                LeaderCauseKind.OnlyVoter => "elected as the only voter",
                LeaderCauseKind.Unreachable => "elected because the connection to the leader broke",
                _ => "elected because no leader was heard from for the election timeout",
            };
        }

        if (handOverReason is not null) return $"this member handed over leadership because {handOverReason}";
        return cause.Kind switch
        {
            LeaderCauseKind.Silence => "the leader was not heard from for the election timeout",
            LeaderCauseKind.Unreachable => "the connection to the leader broke",
            LeaderCauseKind.NoMajority => "this member was the leader, but no majority answered it for the election timeout",
            LeaderCauseKind.LaterTerm when now.HasLeader => $"{member} won a later term",
            LeaderCauseKind.LaterTerm => $"{member} stands for election in a later term",
            LeaderCauseKind.HandedOver => $"{member} asked this member to take over",
            LeaderCauseKind.Removed => "this member was removed from the cluster",
            LeaderCauseKind.OnlyVoter => "this member, the only voter, stands for election",
            _ => now.HasLeader ? "known since this member started" : "this member has just started",
        };
    }

    private static string Label(LeaderCauseKind kind) => kind switch
    {
        LeaderCauseKind.Silence => "silence",
        LeaderCauseKind.Unreachable => "unreachable",
        LeaderCauseKind.NoMajority => "no_majority",
        LeaderCauseKind.LaterTerm => "later_term",
        LeaderCauseKind.HandedOver => "handed_over",
        LeaderCauseKind.Removed => "removed",
        LeaderCauseKind.OnlyVoter => "only_voter",
        _ => "started",
    };
}
