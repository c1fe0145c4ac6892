namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>A write is applied, and the request is reset instead of answered.</summary>
internal sealed class LostResponse(FaultPlan plan) : ClientFault(plan)
{
    public override bool DropsResponses => true;
}
