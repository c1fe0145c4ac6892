namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Limits the send rate of all watches. Events are much cheaper to send in batches, so under load a watch
/// pauses after each send and collects events. The pause grows with the number of busy watches. An idle watch is never delayed.</summary>
internal sealed class WatchPace(TimeProvider time)
{
    /// <summary>The number of sends that an idle server allows without a pause.</summary>
    internal const int Burst = 200;

    /// <summary>After a send of this size, a pause would save little, and the watch's queue might overflow.</summary>
    internal const int LargeSendBytes = 256 * 1024;

    internal static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Pauses that end within this time share a timer.</summary>
    private static readonly TimeSpan Resolution = TimeSpan.FromMilliseconds(4);

    private static readonly TimeSpan SendInterval = TimeSpan.FromSeconds(1) / 10_000;

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private TimeSpan _nextSend = TimeSpan.MinValue;
    private (Task Task, TimeSpan End) _pause = (Task.CompletedTask, TimeSpan.Zero);

    /// <summary>Records that a watch has sent events. The task completes when it may send again.</summary>
    public Task AfterSendAsync(long bytes)
    {
        if (bytes >= LargeSendBytes)
            return Task.CompletedTask;
        lock (_gate)
        {
            TimeSpan now = time.GetElapsedTime(_start);
            TimeSpan earliest = now - (Burst * SendInterval);
            TimeSpan latest = now + LongestPause - Resolution - SendInterval;
            _nextSend = TimeSpan.FromTicks(Math.Clamp(_nextSend.Ticks, earliest.Ticks, latest.Ticks)) + SendInterval;
            if (_nextSend <= now)
                return Task.CompletedTask;
            if (_nextSend > _pause.End)
                _pause = (Task.Delay(_nextSend + Resolution - now, time), _nextSend + Resolution);
            return _pause.Task;
        }
    }
}
