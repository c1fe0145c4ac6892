using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage.Registry;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.Http.Subresources;

/// <summary>GET, PUT and PATCH of <c>scale</c>, for every kind with a scale subresource.</summary>
public sealed class ScaleSubresource(GetVerb get, ObjectRegistry registry, IAdmissionGate admission)
{
    private static readonly SchemaNode Schema = SchemaRegistry.For<Scale>();

    public async Task HandleAsync(ApiRequest request, ScalePaths paths, WriteQuery? query)
    {
        if (query is null)
        {
            ApiObject found = (await get.FindAsync(request)).ToObject();
            await ObjectResponse.WriteAsync(request, StatusCodes.Status200OK, ApiObject.Of(ScaleView.Of(found, paths)));
            return;
        }
        Func<ApiObject, ApiObject> change = request.Context.Verb == "patch"
            ? Patch(request, query.Value)
            : Put(request, query.Value);
        var update = new UpdateRequest
        {
            Namespace = request.Context.Namespace,
            Name = request.Context.Name,
            KeepsVersion = true,
            Through = request.Context.Subresource,
            Change = old => ValueTask.FromResult(Scaled(request, old!, paths, change)),
        };
        // For the strategy this is an update of the whole object in which only the replicas differ.
        RequestContext whole = request.Context.For(request.Context.Verb, request.Context.Namespace, request.Context.Name);
        var gate = new ScaleAdmission(admission, request.Context, paths);
        UpdateResult result = await registry.UpdateAsync(whole, update, gate, request.Aborted);
        await ObjectResponse.WriteAsync(request, StatusCodes.Status200OK, ApiObject.Of(ScaleView.Of(result.Object, paths)));
    }

    private static Func<ApiObject, ApiObject> Put(ApiRequest request, WriteQuery query)
    {
        ApiObject scale = ObjectBody.Read(request, Schema, query.Validation);
        return _ => scale;
    }

    private static Func<ApiObject, ApiObject> Patch(ApiRequest request, WriteQuery query)
    {
        string type = ObjectBody.MediaType(request);
        if (type == PatchMediaTypes.ApplyYaml)
        {
            var config = new ApiObject(BodyDecoder.DecodeApplied(request.Body, Schema, query.Validation, request.Context.AddWarning));
            return scale => Applied(scale, config);
        }
        var patch = PatchBody.Parse(type, request.Body, query.Validation, request.Context.AddWarning);
        return scale =>
            new ApiObject(BodyDecoder.Decode(patch.Apply(scale.Edit(), Schema), Schema, query.Validation, request.Context.AddWarning));
    }

    /// <summary>A configuration without replicas leaves them as they are. In a PUT their absence means none.</summary>
    internal static ApiObject Applied(ApiObject scale, ApiObject config) => config.As<Scale>().Spec?.Replicas is not null
        ? config
        : ApiObject.Of(config.As<Scale>() with { Spec = scale.As<Scale>().Spec });

    private static ApiObject Scaled(ApiRequest request, ApiObject obj, ScalePaths paths, Func<ApiObject, ApiObject> change)
    {
        ApiObject scale = change(ApiObject.Of(ScaleView.Of(obj, paths)));
        ObjectBody.RequireName(request, scale);
        ObjectBody.CheckIdentity(request, scale, named: true);
        var (version, uid) = (scale.Metadata.ResourceVersion, scale.Metadata.Uid);
        if ((version.Length > 0 && version != obj.Metadata.ResourceVersion) || (uid.Length > 0 && uid != obj.Metadata.Uid))
            throw ApiErrors.Conflict(request.ResourceName, request.Context.Name);
        ScaleView.Write(scale.As<Scale>(), obj, paths);
        return obj;
    }
}
