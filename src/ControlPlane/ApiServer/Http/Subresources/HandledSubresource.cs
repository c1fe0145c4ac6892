using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Http.Subresources;

/// <summary>Subresources with a handler: the body is decoded and admitted, then the handler takes over.</summary>
public sealed class HandledSubresource(IAdmissionGate admission)
{
    public async Task HandleAsync(ApiRequest request, SubresourceDescriptor subresource, WriteQuery? query)
    {
        if (subresource.Type.Connects)
            await ConnectPermission.DemandAsync(request);
        ApiObject? body = null;
        if (query is { } write && subresource.Type is { Schema: { } schema, Connects: false })
            body = Body(request, schema, write);
        if (body is not null && subresource.Handler!.IsDryRun(body))
            request = request with { Context = request.Context.AsDryRun() };
        AdmissionOperation operation = subresource.Type.Connects ? AdmissionOperation.Connect : AdmissionOperation.Create;
        ApiObject? admitted = subresource.Type.Connects ? ConnectOptions.Of(request.Http.Request, subresource) : body;
        if (admitted is not null)
        {
            await admission.MutateAsync(request.Context, operation, admitted, null, request.Aborted);
            subresource.Handler!.Prepare(request.Context, admitted);
            await admission.ValidateAsync(request.Context, operation, admitted, null, request.Aborted);
        }
        SubresourceResult result = await subresource.Handler!.HandleAsync(
            new SubresourceRequest(request.Context, request.Resource, subresource, request.Http, body), request.Aborted);
        if (result.Body is not null)
            await ObjectResponse.WriteAsync(request, result.StatusCode, result.Body);
    }

    private static ApiObject Body(ApiRequest request, SchemaNode schema, WriteQuery query)
    {
        ApiObject body = ObjectBody.Read(request, schema, query.Validation);
        // Policies and webhooks decide by the body, but the handler acts on the object in the path.
        // Kubernetes words a wrong name differently here than for updates.
        ObjectBody.CheckIdentity(request, body, named: false);
        if (body.Metadata.Name.Length > 0 && body.Metadata.Name != request.Context.Name)
            throw ApiErrors.BadRequest($"name in URL does not match name in {body.Kind} object");
        body.Metadata.Name = request.Context.Name;
        body.Metadata.RemoveTimestamps();
        Defaulter.Apply(body.Edit(), schema);
        return body;
    }
}
