using MiniKube.ControlPlane.ApiServer.Storage.Cache;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>Watches get no events, and end with 410 when the fault is released, as if the history had been compacted meanwhile.</summary>
internal sealed class Expiry(FaultPlan plan) : WatchFault(plan)
{
    public override TimeSpan Hold(WatchItem item) => Affects(item) ? Timeout.InfiniteTimeSpan : TimeSpan.Zero;

    public override void Detach(FaultyWatch watch) => watch.Expire(this, ReleasedAt);

    /// <summary>For a client that was between two watches at the release.</summary>
    public override bool HasErased(WatchItem item) => MaxTimes is null && Affects(item) && item.Revision <= ReleasedAt;
}
