namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>Limits how often the watches of a server send. Sending costs far more than adding an event to what is sent, so under load a
/// watch collects its events until the next round. A watch that has sent nothing in this round is never delayed.</summary>
internal sealed class WatchRounds(TimeProvider time)
{
    internal const int SendsPerRound = 200;
    internal static readonly TimeSpan Round = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private long _began = time.GetTimestamp();
    private int _sends;
    private Task? _end;

    /// <summary>Records that a watch has sent events. The task completes when it may send again.</summary>
    public Task AfterSendAsync()
    {
        lock (_gate)
        {
            TimeSpan left = Round - time.GetElapsedTime(_began);
            if (left <= TimeSpan.Zero || _end?.IsCompleted == true)
                (_began, _sends, _end) = (time.GetTimestamp(), 0, null);
            if (++_sends <= SendsPerRound)
                return Task.CompletedTask;
            return _end ??= Task.Delay(left, time);
        }
    }
}
