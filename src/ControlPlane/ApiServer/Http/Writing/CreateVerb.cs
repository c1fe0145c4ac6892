using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>POST to a collection.</summary>
public sealed class CreateVerb(ObjectRegistry registry, IAdmissionGate admission)
{
    public async Task HandleAsync(ApiRequest request, WriteQuery query)
    {
        _ = request.Format(forms: request.Resource.Virtual is null);
        ApiObject obj = ObjectBody.Read(request, request.Resource.Schema, query.Validation);
        ObjectBody.CheckIdentity(request, obj, named: false);
        ApiObject answer = request.Resource.Virtual is null
            ? await registry.CreateAsync(request.Context, obj, admission, request.Aborted)
            : await AnswerAsync(request, obj);
        await ObjectResponse.WriteAsync(request, StatusCodes.Status201Created, answer);
    }

    private async ValueTask<ApiObject> AnswerAsync(ApiRequest request, ApiObject obj)
    {
        obj.Metadata.RemoveTimestamps();
        DocumentRules.Default(request.Resource, obj, c: request.Context);
        FieldManager.Store(obj.Edit(), registry.Fields.Owners(request.Context, obj, null));
        IReadOnlyList<FieldError> errors = SchemaValidator.Validate(obj.Document, request.Resource.Schema);
        if (errors.Count > 0)
            throw ApiErrors.Invalid(new(request.Resource.Group, request.Resource.Kind), "", errors);
        await admission.MutateAsync(request.Context, AdmissionOperation.Create, obj, null, request.Aborted);
        await admission.ValidateAsync(request.Context, AdmissionOperation.Create, obj, null, request.Aborted);
        return await request.Resource.Virtual!.CreateAsync(request.Context, obj, request.Aborted);
    }
}
