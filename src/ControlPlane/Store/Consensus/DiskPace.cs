namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// How fast this member's disk is: how long recent writes took, and how long the current one has been taking. The disk loop reports, the
/// core loop asks.
/// </summary>
internal sealed class DiskPace(TimeProvider time)
{
    /// <summary>Weight of the newest write in the average.</summary>
    private const double Newest = 0.1;

    /// <summary>
    /// How many of its writes a member waits for before it stands for election: to win, it needs two, for its vote and its first entry.
    /// </summary>
    private const double WritesPerElection = 2;

    private long _since;
    private double _average;
    private double _last;
    private volatile bool _isFull;

    /// <summary>Whether the disk is about to refuse writes. Such a member stands for election late.</summary>
    public bool IsFull { get => _isFull; set => _isFull = value; }

    /// <summary>How long a write with its sync takes, averaged over about ten.</summary>
    public TimeSpan Average => TimeSpan.FromSeconds(Volatile.Read(ref _average));

    /// <summary>How long the last write took.</summary>
    public TimeSpan Last => TimeSpan.FromSeconds(Volatile.Read(ref _last));

    /// <summary>How long the current write has been taking; zero if there is none.</summary>
    public TimeSpan Stall => Volatile.Read(ref _since) is var since and not 0 ? time.GetElapsedTime(since) : TimeSpan.Zero;

    public void Begin()
    {
        if (_since == 0) Volatile.Write(ref _since, Math.Max(1, time.GetTimestamp()));
    }

    public void End()
    {
        if (_since == 0) return;
        double took = time.GetElapsedTime(_since).TotalSeconds;
        Volatile.Write(ref _last, took);
        Volatile.Write(ref _since, 0);
        Volatile.Write(ref _average, _average + ((took - _average) * Newest));
    }

    /// <summary>Ticks by which an election should wait for this disk; 0 if the disk keeps up with the heartbeats.</summary>
    public int ExtraElectionTicks(TimeSpan tick, int atMost)
    {
        double slowest = Math.Max(Stall.TotalSeconds, Math.Max(Last.TotalSeconds, Average.TotalSeconds));
        var slow = TimeSpan.FromSeconds(slowest);
        return slow < tick / 2 ? 0 : (int)Math.Min(atMost, Math.Ceiling(slow / tick * WritesPerElection));
    }
}
