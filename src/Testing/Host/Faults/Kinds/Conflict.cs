using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Faults.Kinds;

/// <summary>A write that names a resourceVersion is refused, as if the object had just been changed. Unlike Kubernetes, no event follows,
/// unless <see cref="FaultSpec.Touch"/> asks for one, which all clients see.</summary>
internal sealed class Conflict(FaultPlan plan) : ClientFault(plan)
{
    public override bool NeedsObject => true;

    public override StatusException? Intercept(ClientRequest request) =>
        request is { IsWrite: true, IsConditional: true } && TryFire(request) ? ApiErrors.Conflict(request.Resource, request.Name) : null;

    public override Task BeforeRefusalAsync(ClientRequest request, ClusterState cluster) =>
        Plan.Spec.Touch == true ? cluster.TouchAsync(request.Exchange.Context!) : Task.CompletedTask;
}
