namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// How long a leader's rounds take, from handing out the entries until a quorum has stored them, measured one round at a time. While rounds
/// are short, proposals that arrive meanwhile wait and share the next one. With distant peers that wait would be too long. A slow disk
/// syncs one round at a time anyway, so proposals wait there too.
/// Only turns of the core loop change it.
/// </summary>
/// <remarks>Clients that get an answer usually write again at once. If the next round started without them, they would split into groups
/// that each pay for a round. So it is delayed briefly, until as many entries are waiting as were uncommitted before. A client that writes
/// alone is not delayed.</remarks>
internal sealed class RoundPace(TimeProvider time)
{
    /// <summary>Weight of the newest round in the average.</summary>
    private const double Newest = 0.1;

    /// <summary>With this many entries waiting, another round is worth its sync and messages although one is under way.</summary>
    public const int EntriesWorthARound = 16;

    /// <summary>The same on a slow disk, where a further round would only take the place of a fuller one.</summary>
    public const int EntriesWorthASlowRound = 256;

    /// <summary>On a slow disk, the delay is this fraction of a sync.</summary>
    private const int SyncsPerDelay = 5;

    /// <summary>Clients can take longer than a round to write again, because the events of their writes are sent meanwhile.</summary>
    private const int RoundsOfDelay = 3;

    private static readonly TimeSpan ShortRound = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMilliseconds(8);
    private static readonly TimeSpan LongestSlowDelay = TimeSpan.FromMilliseconds(20);
    private ulong _measured;
    private long _since;
    private TimeSpan _average;
    private long _expectedSince;
    private ulong _lastEntries;

    /// <summary>See <see cref="MiniKube.Machinery.Raft.RaftNode.MinEntriesForRound"/>.</summary>
    public int MinEntriesForRound { get; private set; } = 1;

    /// <summary>What is left of the delay of the next round; null if there is none. Any thread can read it.</summary>
    public TimeSpan? Delay => MinEntriesForRound == 1 ? null : WholeDelay - time.GetElapsedTime(_expectedSince);

    /// <summary>How long this member's disk takes for a sync.</summary>
    public TimeSpan SyncTime { get; set; }

    /// <summary>Whether rounds are long because of the disks, and not because of the network. A round can span three syncs.</summary>
    private bool IsDiskSlow => _average >= ShortRound && SyncTime >= ShortRound && SyncTime * 3 >= _average;

    private TimeSpan WholeDelay => IsDiskSlow
        ? TimeSpan.FromTicks(Math.Min(SyncTime.Ticks / SyncsPerDelay, LongestSlowDelay.Ticks))
        : TimeSpan.FromTicks(Math.Min(_average.Ticks * RoundsOfDelay, LongestDelay.Ticks));

    /// <summary>See <see cref="MiniKube.Machinery.Raft.RaftNode.MinEntriesForFurtherRound"/>.</summary>
    public int MinEntriesForFurtherRound => IsDiskSlow ? EntriesWorthASlowRound : _average < ShortRound ? EntriesWorthARound : 1;

    /// <summary>A round has ended while this many entries were uncommitted, including its own.</summary>
    public void Expect(ulong entries)
    {
        _expectedSince = time.GetTimestamp();
        MinEntriesForRound = (int)Math.Min(entries, (ulong)MinEntriesForFurtherRound);

        // One write can release many, such as that of a quota. Missing a slow round costs them far more than the whole delay.
        if (IsDiskSlow && Math.Max(entries, _lastEntries) > 1) MinEntriesForRound = EntriesWorthASlowRound;
        _lastEntries = entries;
    }

    /// <summary>Ends the delay if it has elapsed.</summary>
    public void Expire()
    {
        if (Delay <= TimeSpan.Zero) MinEntriesForRound = 1;
    }

    /// <summary>Entries up to an index were handed out.</summary>
    public void Opened(ulong index)
    {
        MinEntriesForRound = 1;
        if (_measured != 0) return;
        _measured = index;
        _since = time.GetTimestamp();
    }

    /// <summary>Entries up to an index are committed.</summary>
    public void Committed(ulong index)
    {
        if (_measured == 0 || index < _measured) return;
        _measured = 0;
        _average += (time.GetElapsedTime(_since) - _average) * Newest;
    }

    /// <summary>The leader has changed: the current round may never be committed.</summary>
    public void Forget() => _measured = 0;
}
