using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// A follower whose disk takes no writes steps aside while the others go on without it. It reports that it has no leader, so its clients
/// move to another member instead of seeing ever older data. When the disk is well, the member catches up as after any partition.
/// </summary>
internal sealed partial class CoreLoop
{
    /// <summary>For how many election timeouts a write may hang before the member steps aside.</summary>
    private const int MaxStallElectionTimeouts = 2;

    /// <summary>For how many election timeouts a write may hang before the member ignores its leader.</summary>
    private const int MaxListeningElectionTimeouts = 10;

    /// <summary>The log takes no writes. The member ignores all messages, so that nothing piles up in its memory.</summary>
    private volatile bool _isDeaf;

    /// <summary>The member needs a snapshot that it could not store. It keeps listening for the next one.</summary>
    private volatile bool _lacksSnapshot;

    /// <summary>The disk does not keep up with the others'. The member follows, but serves no clients.</summary>
    private volatile bool _isSlow;

    private int _idleDiskTicks;
    private ulong _failedSnapshot;

    /// <summary>The last index that is known to be durable on this member.</summary>
    private ulong _stored;

    public bool IsAside => IsStuck || _isSlow;

    /// <summary>Whether the member stores no entries at present.</summary>
    public bool IsStuck => _isDeaf || _lacksSnapshot;

    /// <summary>May be called from any thread.</summary>
    public void SnapshotFailed(ulong index) => Volatile.Write(ref _failedSnapshot, index);

    private void CheckAside(int ticks)
    {
        bool wasAside = IsAside;
        bool isFollower = _core.Role != RaftRole.Leader;
        TimeSpan stall = _disk.Pace.Stall;
        _idleDiskTicks = stall > TimeSpan.Zero ? 0 : Math.Min(_idleDiskTicks + ticks, _options.ElectionTicks);
        TimeSpan maxStall = (ElectionTimeout * MaxStallElectionTimeouts) + _commits.Fastest;
        bool isRested = _idleDiskTicks == _options.ElectionTicks;
        bool keepsUp = isRested || (stall < maxStall && _disk.Pace.Last < maxStall);

        _isSlow = isFollower && (_isSlow ? !keepsUp : IsDiskBehindOthers(MaxStallElectionTimeouts));
        _isDeaf = _isSlow && (_isDeaf ? stall >= maxStall : IsDiskBehindOthers(MaxListeningElectionTimeouts));
        _lacksSnapshot = isFollower && _core.Committed < Volatile.Read(ref _failedSnapshot);
        if (wasAside || !IsAside) return;

        string why = _lacksSnapshot ? "it could not store a snapshot"
            : _disk.Shortage is null ? "its disk does not respond"
            : "its disk is full";
        _leadership.StepAside(_core.Term, why);
    }

    private void NoteStored(Ready ready)
    {
        if (ready.Snapshot is { } snapshot) _stored = snapshot.Index;
        if (!ready.Entries.IsEmpty) _stored = ready.Entries.Span[^1].Index;
    }
}
