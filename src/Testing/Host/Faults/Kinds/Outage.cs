using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>Requests are refused with 503. There is no Retry-After, with which client-go would retry without telling its caller.</summary>
internal sealed class Outage(FaultPlan plan) : ClientFault(plan)
{
    public override StatusException? Intercept(ClientRequest request) =>
        TryFire(request) ? ApiErrors.ServiceUnavailable("the server is currently unable to handle the request") : null;
}
