using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>What the core loop is told occasionally. Frequent input has methods of its own in <see cref="CoreInbox"/>.</summary>
internal closed record CoreCommand
{
    private CoreCommand()
    {
    }

    /// <summary>A snapshot of this member is durable, and its log says so.</summary>
    public sealed record SnapshotStored(SnapshotPoint Point) : CoreCommand;

    /// <summary>The write-ahead log has released the entries up to an index, which a snapshot covers.</summary>
    public sealed record LogReleased(ulong Through) : CoreCommand;

    /// <summary>The state machine has taken over the leader's snapshot.</summary>
    public sealed record SnapshotInstalled : CoreCommand;

    /// <summary>A snapshot was delivered to another member, or was not.</summary>
    public sealed record SnapshotSent(ulong Member, bool Success) : CoreCommand;

    /// <summary>Messages to a member may have been lost.</summary>
    public sealed record Unreachable(ulong Member) : CoreCommand;

    /// <param name="Reason">For the log.</param>
    public sealed record TransferLeadership(ulong Target, string Reason) : CoreCommand;

    public sealed record Describe(TaskCompletionSource<RaftStatus> Answer) : CoreCommand;
}
