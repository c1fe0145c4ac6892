using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>DELETE of one object.</summary>
public sealed class DeleteVerb(ObjectRegistry registry, IAdmissionGate admission, IAuthorizer authorizer)
{
    private const string UnsafeVerb = "unsafe-delete-ignore-read-errors";

    public async Task HandleAsync(ApiRequest request, DeleteOptions options)
    {
        _ = request.Format(forms: true);
        if (options.IgnoreStoreReadErrorWithClusterBreakingPotential == true)
        {
            await DeleteUnreadableAsync(request);
            return;
        }

        DeleteResult result = await registry.DeleteAsync(
            request.Context, request.Context.Namespace, request.Context.Name, options, admission, request.Aborted);
        ApiObject answer = result.Gone && !AnswersWithObject(request) ? Success(request, result.Object.Metadata.Uid) : result.Object;
        int status = !result.Gone && options.OrphanDependents == false ? StatusCodes.Status202Accepted : StatusCodes.Status200OK;
        await ObjectResponse.WriteAsync(request, status, answer);
    }

    private async Task DeleteUnreadableAsync(ApiRequest request)
    {
        request.Context.Audit?.Annotate("apiserver.k8s.io/unsafe-delete-ignore-read-error", "");
        await authorizer.DemandAsync(UnsafeVerb, request.Context, request.Aborted);
        await registry.DeleteUnreadableAsync(request.Context, request.Aborted);
        await ObjectResponse.WriteAsync(request, StatusCodes.Status200OK, Success(request, uid: null));
    }

    private static bool AnswersWithObject(ApiRequest request) =>
        request.Resource is
    {
        Group: "", Resource: "pods" or "services" or "serviceaccounts" or "persistentvolumeclaims"
            or "persistentvolumes" or "resourcequotas" or "podtemplates" or "namespaces"
    }
                or { Group: "resource.k8s.io", Resource: not "devicetaintrules" }
                or { Group: "storage.k8s.io", Resource: not "csistoragecapacities" };

    private static ApiObject Success(ApiRequest request, string? uid)
    {
        string? group = request.Resource.Group.Length > 0 ? request.Resource.Group : null;
        return ApiObject.Of(new Status
        {
            Kind = "Status",
            ApiVersion = "v1",
            Metadata = new ListMeta(),
            StatusValue = "Success",
            Details = new StatusDetails
            {
                Name = request.Context.Name,
                Group = group,
                Kind = request.Resource.Resource,
                Uid = uid,
            },
        });
    }
}
