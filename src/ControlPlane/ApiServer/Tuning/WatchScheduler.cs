using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Lets busy watches collect events (<see cref="WatchPace"/>), and only a few of one connection write at a time.</summary>
internal sealed class WatchScheduler(TimeProvider time) : IWatchScheduler
{
    public static readonly Limit Writers = new("writing-watches-per-connection", 8, "watches")
    {
        Rule = "The watches of one connection that write at the same time, because each buffers its own copy of its events. "
            + "The others wait; a turn takes at most 20 ms.",
        InKubernetes = "No limit.",
    };

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(20);

    private readonly WatchPace _pace = new(time);
    private readonly KeyedConcurrency _turns = new(Writers);

    public async Task SendAsync(string connection, long bytes, Func<Task> send)
    {
        // Turns are short, and a wait that can be cancelled costs more.
        await _turns.RunAsync(connection, send, Turn, time, CancellationToken.None);
        await _pace.AfterSendAsync(bytes);
    }
}
