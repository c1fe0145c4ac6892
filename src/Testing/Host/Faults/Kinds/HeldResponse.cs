namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>A write is applied, and its response is sent when the fault is released.</summary>
internal sealed class HeldResponse(FaultPlan plan) : ClientFault(plan)
{
    public override bool DropsResponses => true;

    public override bool SendsResponseAtRelease => true;
}
