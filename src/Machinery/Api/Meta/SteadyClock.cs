namespace MiniKube.Machinery.Api.Meta;

/// <summary>The clock for back-offs, timeouts and other times that never leave the process.</summary>
public static class SteadyClock
{
    /// <summary>Now, by the monotonic clock that timers use: setting the wall clock does not affect it. The result is not a date, so
    /// compare it only with other results of this method. It is always far later than <c>default</c>.</summary>
    public static DateTimeOffset GetSteadyNow(this TimeProvider time) =>
        DateTimeOffset.UnixEpoch.AddTicks((long)((Int128)time.GetTimestamp() * TimeSpan.TicksPerSecond / time.TimestampFrequency));
}
