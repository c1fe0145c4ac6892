using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;
using MiniKube.ControlPlane.ApiServer.Storage.Registry;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.Http.Subresources;

/// <summary>GET, PUT and PATCH of <c>scale</c>, for every kind with a scale subresource.</summary>
public sealed class ScaleSubresource(GetVerb get, ObjectRegistry registry, IAdmissionGate admission)
{
    private static readonly SchemaNode Schema = SchemaRegistry.For<Scale>();
    private static readonly ScaleTable Table = new();

    public async Task HandleAsync(ApiRequest request, ScalePaths paths, WriteQuery? query)
    {
        ResponseFormat format = request.Format(forms: true);
        ApiObject obj = query is null ? (await get.FindAsync(request)).ToObject() : await UpdateAsync(request, paths, query.Value);
        await ObjectResponse.WriteAsync(request, StatusCodes.Status200OK, ApiObject.Of(ScaleView.Of(obj, paths)).Json, format, Table);
    }

    private async Task<ApiObject> UpdateAsync(ApiRequest request, ScalePaths paths, WriteQuery query)
    {
        bool applies = request.Context.Verb == "patch" && ObjectBody.MediaType(request) == PatchMediaTypes.ApplyYaml;
        Func<ApiObject, ApiObject> change = applies ? Apply(request, paths, query)
            : request.Context.Verb == "patch" ? Patch(request, paths, query)
            : Put(request, paths, query);
        var update = new UpdateRequest
        {
            Namespace = request.Context.Namespace,
            Name = request.Context.Name,
            KeepsVersion = true,
            Through = request.Context.Subresource,
            ManagesFields = applies,
            Change = old => ValueTask.FromResult(change(old!)),
        };
        // For the strategy this is an update of the whole object in which only the replicas differ.
        RequestContext whole = request.Context.For(request.Context.Verb, request.Context.Namespace, request.Context.Name);
        var gate = new ScaleAdmission(admission, request.Context, paths);
        return (await registry.UpdateAsync(whole, update, gate, request.Aborted)).Object;
    }

    private static Func<ApiObject, ApiObject> Put(ApiRequest request, ScalePaths paths, WriteQuery query)
    {
        ApiObject scale = ObjectBody.Read(request, Schema, query.Validation);
        return obj => Scaled(request, obj, paths, scale);
    }

    private static Func<ApiObject, ApiObject> Patch(ApiRequest request, ScalePaths paths, WriteQuery query)
    {
        var patch = PatchBody.Parse(ObjectBody.MediaType(request), request.Body, query.Validation, request.Context.AddWarning);
        return obj => Scaled(request, obj, paths, new ApiObject(BodyDecoder.Decode(
            patch.Apply(ApiObject.Of(ScaleView.Of(obj, paths)).Edit(), Schema), Schema, query.Validation, request.Context.AddWarning)));
    }

    /// <summary>The replicas are applied to the object itself, so that they conflict with its other managers. A configuration without
    /// replicas gives up their ownership, and leaves them as they are.</summary>
    private Func<ApiObject, ApiObject> Apply(ApiRequest request, ScalePaths paths, WriteQuery query)
    {
        var scale = new ApiObject(BodyDecoder.DecodeApplied(request.Body, Schema, query.Validation, request.Context.AddWarning));
        bool hasReplicas = scale.As<Scale>().Spec?.Replicas is not null;
        FieldWrite write = registry.Fields.Write(request.Context);
        return obj =>
        {
            CheckIdentity(request, obj, scale);
            var config = new ApiObject(new JsonObject { ["metadata"] = new JsonObject { ["name"] = obj.Metadata.Name } });
            if (hasReplicas)
                ScaleView.Write(scale.As<Scale>(), config, paths);
            JsonObject applied = FieldManager.Apply(obj.Document, config.Document, write, query.Force == true);
            if (hasReplicas)
                return new ApiObject(applied);
            FieldManager.Store(obj.Edit(), applied["metadata"]!["managedFields"]?.DeepClone().AsArray() ?? []);
            return obj;
        };
    }

    private static ApiObject Scaled(ApiRequest request, ApiObject obj, ScalePaths paths, ApiObject scale)
    {
        CheckIdentity(request, obj, scale);
        ScaleView.Write(scale.As<Scale>(), obj, paths);
        return obj;
    }

    private static void CheckIdentity(ApiRequest request, ApiObject obj, ApiObject scale)
    {
        ObjectBody.RequireName(request, scale);
        ObjectBody.CheckIdentity(request, scale, named: true);
        var (version, uid) = (scale.Metadata.ResourceVersion, scale.Metadata.Uid);
        if ((version.Length > 0 && version != obj.Metadata.ResourceVersion) || (uid.Length > 0 && uid != obj.Metadata.Uid))
            throw ApiErrors.Conflict(request.ResourceName, request.Context.Name);
    }
}
