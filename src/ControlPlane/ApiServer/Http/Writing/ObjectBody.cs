using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>The object in a request's body.</summary>
public static class ObjectBody
{
    private static readonly string[] Accepted = ["application/json", "application/yaml", ProtobufBody.MediaType];

    /// <exception cref="StatusException">400 or 415.</exception>
    public static ApiObject Read(ApiRequest request, SchemaNode schema, FieldValidation validation, JsonExtent? stored = null)
    {
        string type = MediaType(request);
        if (type is not ("" or "application/json" or "application/yaml" or ProtobufBody.MediaType)
            || (type == ProtobufBody.MediaType && schema.IsStructural))
            throw ApiErrors.UnsupportedMediaType(Accepted);
        var obj = new ApiObject(type == ProtobufBody.MediaType
            ? BodyDecoder.Decode(FromProtobuf(request.Body, schema), schema, validation, request.Context.AddWarning)
            : BodyDecoder.Decode(request.Body, type == "application/yaml", schema, validation, request.Context.AddWarning, stored));
        request.Context.Audit?.SetRequest(obj.Document);
        return obj;
    }

    /// <summary>The content type without parameters, in lower case; empty if there is none.</summary>
    public static string MediaType(ApiRequest request) => MediaType(request.Http.Request.ContentType ?? "");

    public static string MediaType(string type)
    {
        int parameters = type.IndexOf(';', StringComparison.Ordinal);
        return (parameters < 0 ? type : type[..parameters]).Trim().ToLowerInvariant();
    }

    /// <exception cref="StatusException">400: the object has no name.</exception>
    public static void RequireName(ApiRequest request, ApiObject obj)
    {
        if (obj.Metadata.Name.Length == 0)
            throw ApiErrors.BadRequest(
                $"the name of the object ({request.Context.Name} based on URL) was undeterminable: name must be provided");
    }

    /// <summary>Checks that name and namespace of the object match the URL, and fills them in if they are absent.</summary>
    /// <exception cref="StatusException">400: they differ.</exception>
    public static void CheckIdentity(ApiRequest request, ApiObject obj, bool named)
    {
        ObjectMetadata metadata = obj.Metadata;
        metadata.Ensure();
        string ns = metadata.Namespace;
        if (ns.Length > 0 && ns != request.Context.Namespace && request.Resource.Namespaced)
            throw ApiErrors.BadRequest(named
                ? $"the namespace of the object ({ns}) does not match the namespace on the URL ({request.Context.Namespace})"
                : "the namespace of the provided object does not match the namespace sent on the request");
        if (request.Resource.Namespaced)
            metadata.Namespace = request.Context.Namespace;
        else if (ns.Length > 0)
            metadata.Remove("namespace");
        if (!named)
            return;
        string name = metadata.Name;
        if (name.Length > 0 && name != request.Context.Name)
            throw ApiErrors.BadRequest($"the name of the object ({name}) does not match the name on the URL ({request.Context.Name})");
        metadata.Name = request.Context.Name;
    }

    private static JsonObject FromProtobuf(byte[] body, SchemaNode schema)
    {
        JsonObject document = ProtobufBody.Decode(body, schema);
        BodyDecoder.CheckKind(document, schema);
        return document;
    }
}
