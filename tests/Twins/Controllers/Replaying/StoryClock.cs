namespace MiniKube.Twins.Tests.Controllers.Replaying;

/// <summary>A clock that moves from one timer to the next, so that the controllers can come to rest after each. Not thread-safe.</summary>
internal sealed class StoryClock(DateTimeOffset start) : TimeProvider
{
    private readonly List<Timer> _timers = [];
    private long _ticks = start.UtcTicks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>No two readings are equal, because the names of events are made from them.</summary>
    public override DateTimeOffset GetUtcNow() => new(++_ticks, TimeSpan.Zero);

    public override long GetTimestamp() => _ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Moves to the next timer and fires it. If none is due until that time, it moves there and returns false.</summary>
    public bool FireNext(DateTimeOffset until)
    {
        var next = _timers.MinBy(timer => timer.Due);
        _ticks = Math.Max(_ticks, Math.Min(until.UtcTicks, next?.Due ?? long.MaxValue));
        if (next is null || next.Due > _ticks) return false;
        next.Fire();
        return true;
    }

    private sealed class Timer(StoryClock clock, Action callback) : ITimer
    {
        private TimeSpan _period;

        public long Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            clock._timers.Remove(this);
            (Due, _period) = (clock._ticks + dueTime.Ticks, period);
            if (dueTime != Timeout.InfiniteTimeSpan) clock._timers.Add(this);
            return true;
        }

        public void Fire()
        {
            Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            callback();
        }

        public void Dispose() => clock._timers.Remove(this);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
