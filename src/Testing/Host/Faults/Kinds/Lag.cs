using MiniKube.ControlPlane.ApiServer.Storage.Cache;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>Watches get their events after a delay, or when the fault is released.</summary>
internal sealed class Lag(FaultPlan plan, TimeProvider time) : WatchFault(plan)
{
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(1);

    /// <summary>When the revisions that are not yet due were first seen. All watches share this, so that one that reconnects does not wait
    /// for the same event again.</summary>
    private readonly Queue<(long Revision, long Seen)> _pending = new();
    private long _due;
    private long _newest;

    public override TimeSpan Hold(WatchItem item)
    {
        if (!Affects(item)) return TimeSpan.Zero;
        if (Plan.Delay is not { } delay) return Timeout.InfiniteTimeSpan;
        while (_pending.TryPeek(out var oldest) && time.GetElapsedTime(oldest.Seen) >= delay) _due = _pending.Dequeue().Revision;
        if (item.Revision <= _due) return TimeSpan.Zero;
        if (item.Revision > _newest) _pending.Enqueue((_newest = item.Revision, time.GetTimestamp()));
        var left = delay - time.GetElapsedTime(_pending.Peek().Seen);
        return left > MinPause ? left : MinPause;
    }
}
