using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>PATCH of an object or of a generic subresource of it, with any of the four patch types.</summary>
public sealed class PatchVerb(ObjectRegistry registry, IAdmissionGate admission, FieldTracking fields)
{
    public async Task HandleAsync(ApiRequest request, WriteQuery query)
    {
        _ = request.Format(forms: true);
        UpdateResult result = request.Context.IsApply
            ? await ApplyAsync(request, query)
            : await registry.UpdateAsync(request.Context, Patch(request, query), admission, request.Aborted);
        int status = result.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        await ObjectResponse.WriteAsync(request, status, result.Object);
    }

    /// <summary>Custom resources have no merge keys, so they take no strategic merge patch, not even for their scale.</summary>
    internal static PatchBody Parse(ApiRequest request, WriteQuery query)
    {
        string type = ObjectBody.MediaType(request);
        if (type is PatchMediaTypes.Json or PatchMediaTypes.Merge || (type == PatchMediaTypes.StrategicMerge && !request.Resource.IsCustom))
            return PatchBody.Parse(type, request.Body, query.Validation, request.Context.AddWarning);
        throw request.Resource.IsCustom
            ? ApiErrors.UnsupportedMediaType(PatchMediaTypes.Json, PatchMediaTypes.Merge, PatchMediaTypes.ApplyYaml)
            : new StatusException(
                ApiErrors.UnsupportedMediaType().Status with { Message = "415: Unsupported Media Type", Details = new() });
    }

    private static UpdateRequest Patch(ApiRequest request, WriteQuery query)
    {
        SchemaNode schema = request.Resource.Schema;
        PatchBody patch = Parse(request, query);
        return new UpdateRequest
        {
            Namespace = request.Context.Namespace,
            Name = request.Context.Name,
            KeepsVersion = true,
            Change = old => ValueTask.FromResult(Patched(request, patch, schema, query.Validation, old!)),
        };
    }

    private static ApiObject Patched(ApiRequest request, PatchBody patch, SchemaNode schema, FieldValidation validation, ApiObject old)
    {
        string before = old.Metadata.ResourceVersion;
        bool mayExceedLimits = request.Resource.StoredAs?.Converter is not null || old.Json.Length > 2 * JsonLimits.ObjectValues;
        JsonExtent? stored = mayExceedLimits ? JsonExtent.Of(old.Document) : null;
        var patched = new ApiObject(patch.ApplyAndDecode(old.Edit(), schema, validation, request.Context.AddWarning, stored));
        ObjectBody.RequireName(request, patched);
        ObjectBody.CheckIdentity(request, patched, named: true);
        if (patched.Metadata.ResourceVersion.Length == 0)
            patched.Metadata.ResourceVersion = before;
        return patched;
    }

    private async Task<UpdateResult> ApplyAsync(ApiRequest request, WriteQuery query)
    {
        SchemaNode schema = request.Resource.Schema;
        var config = new ApiObject(
            BodyDecoder.DecodeApplied(request.Body, schema, query.Validation, request.Context.AddWarning, keepNulls: true));
        ObjectBody.CheckIdentity(request, config, named: true);
        string wanted = config.Metadata.ResourceVersion;
        FieldWrite write = fields.Write(request.Context);
        var update = new UpdateRequest
        {
            Namespace = request.Context.Namespace,
            Name = request.Context.Name,
            KeepsVersion = true,
            ManagesFields = true,
            MayCreate = request.Context.Subresource.Length == 0,
            Change = old => AppliedAsync(request, old, config.Document, write, query.Force == true, wanted),
        };
        try
        {
            return await registry.UpdateAsync(request.Context, update, admission, request.Aborted);
        }
        catch (StatusException e) when (e.IsInvalid && HasWrongType(config.Document, schema))
        {
            throw ApiErrors.Unclassified($"failed to create typed patch object: {e.Message}", e);
        }
    }

    /// <summary>Whether a value of a custom object has another JSON type than its schema. Kubernetes cannot merge such a configuration.
    /// Here it is found by validation.</summary>
    private static bool HasWrongType(JsonNode? value, SchemaNode? schema) =>
        value is not null && schema is { IsStructural: true } && schema.Type switch
        {
            SchemaType.Object or SchemaType.Map =>
                value is not JsonObject members || members.Any(m => HasWrongType(m.Value, schema.Element ?? schema.Find(m.Key)?.Node)),
            SchemaType.List => value is not JsonArray items || items.Any(item => HasWrongType(item, schema.Element)),
            SchemaType.String => value.GetValueKind() != JsonValueKind.String,
            SchemaType.Integer or SchemaType.Number => value.GetValueKind() != JsonValueKind.Number,
            SchemaType.Boolean => value.GetValueKind() is not (JsonValueKind.True or JsonValueKind.False),
            _ => false,
        };

    private static async ValueTask<ApiObject> AppliedAsync(ApiRequest request, ApiObject? old, JsonObject config, FieldWrite write,
        bool force, string wanted)
    {
        JsonObject document = old is not null && request.Resource.OtherVersions(request.Context.Memory, request.Aborted) is { } versions
            ? await FieldManager.ApplyAsync(old.Document, config, write, force, versions)
            : FieldManager.Apply(old?.Document, config, write, force);
        AppliedNulls.Drop(document, write.Schema);
        var merged = new ApiObject(document);
        if (old is not null && wanted.Length == 0)
            merged.Metadata.ResourceVersion = old.Metadata.ResourceVersion;
        return merged;
    }
}
