using MiniKube.Machinery.Client.Events;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>Applies <c>--event-qps</c> and <c>--event-burst</c>. As in Kubernetes, events beyond the rate wait, and are dropped if too
/// many are waiting. Thread-safe.</summary>
internal sealed class PacedEvents(IEventRecorder inner, int perSecond, int burst, TimeProvider time) : IEventRecorder
{
    private const int MaxWaiting = 1000;
    private readonly Lock _gate = new();
    private long _counted = time.GetTimestamp();

    /// <summary>The events that the rate has not made up for yet. Those beyond the burst are waiting.</summary>
    private double _owed;

    public void Event(IKubeObject about, string type, string reason, string message)
    {
        double ahead;
        lock (_gate)
        {
            var now = time.GetTimestamp();
            (_owed, _counted) = (Math.Max(0, _owed - (time.GetElapsedTime(_counted, now).TotalSeconds * perSecond)), now);
            if (_owed - burst >= MaxWaiting) return;
            ahead = ++_owed - burst;
        }
        if (ahead <= 0) inner.Event(about, type, reason, message);
        else _ = RecordLaterAsync();

        async Task RecordLaterAsync()
        {
            await Task.Delay(TimeSpan.FromSeconds(ahead / perSecond), time, CancellationToken.None);
            inner.Event(about, type, reason, message);
        }
    }
}
