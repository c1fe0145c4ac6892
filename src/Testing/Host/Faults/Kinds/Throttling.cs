using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>Requests are refused with 429 and Retry-After, as by priority and fairness.</summary>
internal sealed class Throttling(FaultPlan plan) : ClientFault(plan)
{
    public override StatusException? Intercept(ClientRequest request) =>
        TryFire(request) ? ApiErrors.TooManyRequests(retryAfterSeconds: (int)(Plan.RetryAfter?.TotalSeconds ?? 1)) : null;
}
