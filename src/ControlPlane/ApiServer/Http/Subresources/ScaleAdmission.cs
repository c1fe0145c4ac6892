using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.Http.Subresources;

/// <summary>Admission sees a write to <c>scale</c> as a change of a Scale, although the whole object is written.</summary>
/// <param name="request">With the subresource.</param>
internal sealed class ScaleAdmission(IAdmissionGate next, RequestContext request, ScalePaths paths) : IAdmissionGate
{
    public async ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        ApiObject scale = View(obj!);
        int changes = scale.Changes;
        await next.MutateAsync(request, operation, scale, View(old!), cancellationToken);
        if (scale.Changes != changes)
            ScaleView.Write(scale.As<Scale>(), obj!, paths);
    }

    public async ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        await next.ValidateAsync(request, operation, View(obj!), View(old!), cancellationToken);
        c.AdmittedNamespace = request.AdmittedNamespace; // its size limit applies to the whole object
    }

    private ApiObject View(ApiObject obj) => ApiObject.Of(ScaleView.Of(obj, paths));
}
