using MiniKube.ControlPlane.Store.Membership;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>Sends Raft messages to the other members. Nothing blocks: messages that cannot be sent are dropped and reported.</summary>
public interface IPeerTransport : IAsyncDisposable
{
    /// <summary>Starts to listen, and connects to the members in <see cref="IPeerReports.Members"/>.</summary>
    /// <exception cref="IOException">The address is already in use.</exception>
    Task StartAsync(IPeerReports reports, CancellationToken cancellationToken);

    /// <summary>
    /// Sends a message to <see cref="Message.To"/>, at the latest when <see cref="Flush"/> is called. Messages to the same member arrive in
    /// order, or not at all.
    /// </summary>
    void Send(Message message);

    /// <summary>Sends everything passed to <see cref="Send"/>.</summary>
    void Flush()
    {
    }

    /// <summary>Opens connections to new members and closes those to removed ones.</summary>
    void SetMembers(MemberList members);

    /// <summary>Whether a member is connected, as far as this one knows.</summary>
    bool IsConnected(ulong memberId) => true;

    /// <summary>The versions of the peer protocol that this member supports.</summary>
    ProtocolRange Protocol => ProtocolRange.Release;

    /// <summary>The versions that another member supports; null if it has not connected yet.</summary>
    ProtocolRange? ProtocolOf(ulong memberId) => null;

    /// <summary>Another member's hash of its keys up to a revision; null if it cannot be reached or does not support this.</summary>
    Task<HistoryHash?> HashAsync(ulong memberId, long revision, CancellationToken cancellationToken) => Task.FromResult<HistoryHash?>(null);

    /// <summary>Whether another member can store entries. False if it is not connected, and null if it has not answered in time.</summary>
    Task<bool?> HasRoomAsync(ulong memberId, CancellationToken cancellationToken) => Task.FromResult<bool?>(IsConnected(memberId));

    /// <summary>Forwards a membership change to the leader. Completes when the leader has applied it.</summary>
    /// <exception cref="ConsensusException">The leader refused the change or cannot be reached.</exception>
    Task ForwardAsync(ulong leaderId, MemberChange change, CancellationToken cancellationToken) => throw Failures.NotLeader();
}

/// <summary>Receives what a transport has to report. Thread-safe.</summary>
public interface IPeerReports
{
    /// <summary>The cluster of this member.</summary>
    ulong ClusterId { get; }

    /// <summary>The id of this member.</summary>
    ulong MemberId { get; }

    /// <summary>The members as of the last applied entry.</summary>
    MemberList Members { get; }

    /// <summary>False while this member's disk is full, or takes no writes.</summary>
    bool HasRoom => true;

    /// <summary>A message arrived. Completes when there is room for the next one, so that the sender is slowed down.</summary>
    /// <param name="more">Another message follows immediately, and both are processed together.</param>
    ValueTask ReceiveAsync(Message message, bool more, CancellationToken cancellationToken);

    /// <summary>Messages to a member may have been lost.</summary>
    void Unreachable(ulong memberId);

    /// <summary>A message cannot be read from this member's own disk, so the member has to stop.</summary>
    void Failed(Exception failure)
    {
    }

    /// <summary>Sending a snapshot to a member has succeeded or failed.</summary>
    void SnapshotSent(ulong memberId, bool success);

    /// <summary>Opens the snapshot file of an index for sending; null if it no longer exists.</summary>
    Stream? OpenSnapshot(ulong index);

    /// <summary>Stores and verifies a snapshot file from the leader, and then processes the message that announced it.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    Task ReceiveSnapshotAsync(Message offer, Stream file, CancellationToken cancellationToken);

    /// <summary>This member's hash of its keys up to a revision; null if the revision is not available here.</summary>
    Task<HistoryHash?> HashAsync(long revision, CancellationToken cancellationToken) => Task.FromResult<HistoryHash?>(null);

    /// <summary>Another member forwards a membership change.</summary>
    Task<MemberList> ChangeMembershipAsync(MemberChange change, CancellationToken cancellationToken);
}
