using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>Admission for PUT and PATCH. Where they create an object, the verb <c>create</c> must be allowed too.</summary>
public sealed class CreationPermission(IAdmissionGate next, IAuthorizer authorizer) : IAdmissionGate
{
    public async ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        if (operation == AdmissionOperation.Create)
            await authorizer.DemandAsync("create", c, cancellationToken);
        await next.MutateAsync(c, operation, obj, old, cancellationToken);
    }

    public ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken) =>
            next.ValidateAsync(c, operation, obj, old, cancellationToken);
}
