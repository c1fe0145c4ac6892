using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>A write is applied but not answered, and then all requests of the client are reset until the fault is released.</summary>
internal sealed class Crash(FaultPlan plan) : ClientFault(plan)
{
    public override bool DropsResponses => true;

    public override bool NeedsOrder => Fired == 0;

    public override bool CutsOff => State == FaultState.Active && Fired > 0;

    protected override int? MaxTimes => 1;

    /// <summary>At the write of another user, the client is cut off at once.</summary>
    public override void OnStart()
    {
        if (Plan.Spec.AtUser is not null && TryClaim()) Fired++;
    }
}
