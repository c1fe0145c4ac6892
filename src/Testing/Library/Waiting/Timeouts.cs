namespace MiniKube.Testing.Waiting;

/// <summary>Timeouts as users give them.</summary>
internal static class Timeouts
{
    /// <summary>No test waits this long, and timers refuse some longer times.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    /// <summary>A very long timeout, such as <see cref="TimeSpan.MaxValue"/>, means none.</summary>
    public static TimeSpan OrInfinite(this TimeSpan timeout) => timeout > Longest ? Timeout.InfiniteTimeSpan : timeout;
}
