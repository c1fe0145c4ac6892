using MiniKube.ControlPlane.ApiServer.Storage.Cache;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>Watches stay open and get nothing, like a connection that a proxy has forgotten. The release closes them.</summary>
internal sealed class Silence(FaultPlan plan) : WatchFault(plan)
{
    public override void Attach(FaultyWatch watch) => watch.Silence(this);

    public override TimeSpan Hold(WatchItem item) => Timeout.InfiniteTimeSpan;

    public override void Detach(FaultyWatch watch) => watch.Close();
}
