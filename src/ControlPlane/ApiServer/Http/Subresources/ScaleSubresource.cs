using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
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
        Func<ApiObject, ApiObject> scaleOf = ReadBody(request, paths, query);
        var update = new UpdateRequest
        {
            Namespace = request.Context.Namespace,
            Name = request.Context.Name,
            KeepsVersion = true,
            ManagesFields = true,
            Change = old => ValueTask.FromResult(Scaled(request, old!, scaleOf(old!), paths, query)),
        };
        // For the strategy this is an update of the whole object in which only the replicas differ.
        RequestContext whole = request.Context.For(request.Context.Verb, request.Context.Namespace, request.Context.Name);
        var gate = new ScaleAdmission(admission, request.Context, paths);
        return (await registry.UpdateAsync(whole, update, gate, request.Aborted)).Object;
    }

    /// <returns>A function from the stored object to the Scale that the client wants.</returns>
    private static Func<ApiObject, ApiObject> ReadBody(ApiRequest request, ScalePaths paths, WriteQuery query)
    {
        if (request.Context.Verb != "patch" || request.Context.IsApply)
        {
            ApiObject scale = request.Context.IsApply
                ? new ApiObject(BodyDecoder.DecodeApplied(request.Body, Schema, query.Validation, request.Context.AddWarning))
                : ObjectBody.Read(request, Schema, query.Validation);
            return _ => scale;
        }
        var patch = PatchVerb.Parse(request, query);
        return obj => new ApiObject(BodyDecoder.DecodePatched(
            patch.Apply(ApiObject.Of(ScaleView.Of(obj, paths)).Edit(), Schema), Schema, query.Validation, request.Context.AddWarning));
    }

    /// <summary>An apply without replicas leaves them as they are. In other writes, a missing value means zero.</summary>
    private ApiObject Scaled(ApiRequest request, ApiObject obj, ApiObject scale, ScalePaths paths, WriteQuery query)
    {
        CheckIdentity(request, obj, scale);
        int? wanted = scale.As<Scale>().Spec?.Replicas;
        bool keepsReplicas = request.Context.IsApply && wanted is null;
        bool isChanged = !keepsReplicas && (wanted ?? 0) != (ScaleView.Of(obj, paths).Spec!.Replicas ?? 0);
        // Zero is left out of a Scale. So in Kubernetes an apply of zero always adds the field, and an update to zero removes it.
        isChanged |= request.Context.IsApply && wanted == 0;
        var ownership = new ScaleOwnership(registry.Fields.Write(request.Context), paths.SpecReplicasIn);
        JsonArray owners = request.Context.IsApply
            ? ownership.AfterApply(obj.Document, hasReplicas: !keepsReplicas, isChanged, query.Force == true)
            : ownership.AfterUpdate(obj.Document, isChanged);
        if (isChanged && !request.Context.IsApply && wanted is null or 0)
            owners.RemoveAll(owner => (string?)owner!["subresource"] == "scale");
        if (!keepsReplicas)
            ScaleView.Write(scale.As<Scale>(), obj, paths);
        FieldManager.Store(obj.Edit(), owners);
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
