using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>PUT of an object or of a generic subresource of it.</summary>
public sealed class UpdateVerb(ObjectRegistry registry, IAdmissionGate admission)
{
    public async Task HandleAsync(ApiRequest request, WriteQuery query)
    {
        _ = request.Format(forms: true);
        ApiObject? body = null;
        try
        {
            body = Read(request, query);
        }
        catch (StatusException e)
            when (e.InnerException is DecodeException { ExceedsLimits: true } && request.Resource.StoredAs?.Converter is not null)
        {
            // A webhook may have taken the stored object beyond the limits. The body is read again with its extent.
        }
        var update = new UpdateRequest
        {
            Namespace = request.Context.Namespace,
            Name = request.Context.Name,
            MayCreate = request.Resource.Strategy.AllowCreateOnUpdate && request.Context.Subresource.Length == 0,
            // An attempt changes its object. Few updates need a second attempt, so that one reads the body again.
            Change = old => ValueTask.FromResult(Interlocked.Exchange(ref body, null) ?? Read(request, query, old?.Extent)),
        };
        UpdateResult result = await registry.UpdateAsync(request.Context, update, admission, request.Aborted);
        int status = result.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        await ObjectResponse.WriteAsync(request, status, result.Object);
    }

    private static ApiObject Read(ApiRequest request, WriteQuery query, JsonExtent? stored = null)
    {
        ApiObject body = ObjectBody.Read(request, request.Resource.Schema, query.Validation, stored);
        ObjectBody.RequireName(request, body);
        ObjectBody.CheckIdentity(request, body, named: true);
        return body;
    }
}
