using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Slow disks extend the timeouts of requests and elections. A timeout exists for lost messages, not for work in progress.
/// </summary>
internal sealed partial class CoreLoop
{
    /// <summary>A request can wait for an earlier round and for its own, and each of them for two syncs.</summary>
    private const int SyncsPerRequest = 4;

    /// <summary>How many additional election timeouts a member with a full disk waits, so that others are elected first.</summary>
    private const int FullDiskElectionTimeouts = 5;

    /// <summary>How many additional election timeouts a member waits at most.</summary>
    private const int MaxExtraElectionTimeouts = 30;

    /// <summary>Split votes can make this many elections necessary on fast disks.</summary>
    private const int UsualElections = 2;

    private static readonly TimeSpan MaxExtraTime = TimeSpan.FromMinutes(2);

    private long _extraTimeTicks;
    private ulong _lastTermWithLeader;

    /// <summary>How much longer than usual a request may take at present. Any thread can read it.</summary>
    public TimeSpan ExtraTime => TimeSpan.FromTicks(Volatile.Read(ref _extraTimeTicks));

    private TimeSpan ElectionTimeout => _options.TickInterval * _options.ElectionTicks;

    private void ExtendTimeouts(int ticks)
    {
        ExtendRequests(_options.TickInterval * ticks);
        _core.ExtraTransferTicks = (int)(2 * _commits.Slowest / _options.TickInterval);
        _core.ExtraElectionTicks = ExtraElectionTicks();
    }

    /// <summary>The extra time shrinks gradually, so that the requests that have waited behind a slow round can finish.</summary>
    private void ExtendRequests(TimeSpan elapsed)
    {
        TimeSpan slowest = _commits.Waiting > _commits.Slowest ? _commits.Waiting : _commits.Slowest;
        long needed = Math.Min(slowest.Ticks * SyncsPerRequest, MaxExtraTime.Ticks);
        Volatile.Write(ref _extraTimeTicks, Math.Max(needed, (ExtraTime - elapsed).Ticks));
    }

    private int ExtraElectionTicks()
    {
        if (_core.Leader != 0)
        {
            _lastTermWithLeader = _core.Term;
        }

        DiskPace disk = _disk.Pace;
        if (disk.IsFull)
        {
            return _options.ElectionTicks * FullDiskElectionTimeouts;
        }

        int forOwnDisk = disk.ExtraElectionTicks(_options.TickInterval, _options.ElectionTicks * MaxExtraElectionTimeouts);
        if (_core.Role != RaftRole.Candidate)
        {
            return forOwnDisk;
        }

        // A voter syncs its vote before it sends it, and its disk may be slower than this one. So failed elections double the time.
        double furtherElections = (double)_core.Term - _lastTermWithLeader - UsualElections;
        double electionTimeouts = Math.Clamp(Math.Pow(2, furtherElections) - 1, 0, MaxExtraElectionTimeouts);
        return Math.Max(forOwnDisk, (int)electionTimeouts * _options.ElectionTicks);
    }

    /// <summary>Whether the others have committed without this member, and its disk has been stalled for longer than theirs take.</summary>
    private bool IsDiskBehindOthers(int electionTimeouts) =>
        _core.Committed > _stored && _disk.Pace.Stall >= (ElectionTimeout * electionTimeouts) + _commits.Slowest;
}
