using System.Text.Json;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>Reads DeleteOptions from the body or, if that is empty, from the query.</summary>
public static class DeleteOptionsBody
{
    /// <exception cref="StatusException">400, 415; 422: options that contradict each other.</exception>
    public static DeleteOptions Read(ApiRequest request)
    {
        DeleteOptions options = request.Body.Length > 0
            ? Decode(ObjectBody.MediaType(request), request.Body)
            : FromQuery(request.Http.Request.Query, isNamed: request.Context.Name.Length > 0);
        if (!request.Context.Gates.IsEnabled(Gates.AllowUnsafeMalformedObjectDeletion))
            options = options with { IgnoreStoreReadErrorWithClusterBreakingPotential = null };
        OptionRules.Check(options, isCollection: request.Context.Verb == "deletecollection");
        return options;
    }

    private static DeleteOptions Decode(string mediaType, byte[] body)
    {
        if (mediaType is not ("" or "application/json" or "application/yaml" or ProtobufBody.MediaType))
            throw ApiErrors.UnsupportedMediaType("application/json", "application/yaml", ProtobufBody.MediaType);
        try
        {
            if (mediaType == ProtobufBody.MediaType)
                return ApiJson.FromDocument<DeleteOptions>(ProtobufBody.Decode(body, SchemaRegistry.For<DeleteOptions>()));
            byte[] json = mediaType == "application/yaml" ? YamlDocuments.ToJson(body) : body;
            Decoded decoded = StrictDecoder.Decode(json, SchemaRegistry.For<DeleteOptions>());
            return ApiJson.FromDocument<DeleteOptions>(decoded.Object);
        }
        catch (Exception e) when (e is DecodeException or JsonException)
        {
            throw ApiErrors.BadRequest($"unable to decode DeleteOptions: {e.Message}", e);
        }
    }

    private static DeleteOptions FromQuery(IQueryCollection query, bool isNamed) => query.Count == 0 ? new DeleteOptions() : new()
    {
        // For a collection, the resourceVersion is that of the list.
        Preconditions = PreconditionsOf(ListQuery.Text(query, "uid"), isNamed ? ListQuery.Text(query, "resourceVersion") : ""),
        GracePeriodSeconds = ListQuery.Number(query, "gracePeriodSeconds"),
        PropagationPolicy = ListQuery.Text(query, "propagationPolicy") is { Length: > 0 } policy ? policy : null,
        OrphanDependents = query.ContainsKey("orphanDependents") ? ListQuery.Flag(query, "orphanDependents") : null,
        IgnoreStoreReadErrorWithClusterBreakingPotential = ListQuery.Flag(query, OptionRules.IgnoreReadError) ? true : null,
        DryRun = query.ContainsKey("dryRun") ? [.. query["dryRun"].OfType<string>()] : null,
    };

    private static Preconditions? PreconditionsOf(string uid, string version) => uid.Length == 0 && version.Length == 0
        ? null
        : new Preconditions { Uid = uid.Length > 0 ? uid : null, ResourceVersion = version.Length > 0 ? version : null };
}
