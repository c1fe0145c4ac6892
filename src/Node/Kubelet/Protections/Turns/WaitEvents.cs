using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Tells a pod which limit it is waiting for. Short waits are part of every rollout, and get no event.</summary>
public sealed class WaitEvents(IEventRecorder events, TimeProvider time)
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    /// <summary>Dispose the result when the wait is over.</summary>
    public IDisposable Begin(Pod pod, Limit limit) => time.CreateTimer(
        _ => events.Event(pod, "Normal", "Throttled", limit.Explain("The pod is waiting for its turn on the node")),
        null, Delay, Timeout.InfiniteTimeSpan);
}
