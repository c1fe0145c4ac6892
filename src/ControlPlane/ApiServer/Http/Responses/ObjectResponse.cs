using System.Buffers;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ControlPlane.ApiServer.Http.Responses;

/// <summary>Writes one object, or a Status, as the response.</summary>
public static class ObjectResponse
{
    public static ValueTask WriteAsync(ApiRequest request, int status, ApiObject obj) =>
        WriteAsync(request, status, obj.Json, request.Format(obj.Kind == request.Resource.Kind));

    public static ValueTask WriteAsync(ApiRequest request, int status, byte[] json, ResponseFormat format, TablePrinter? printer = null)
    {
        AddWarnings(request.Http, request.Context);
        if (format.Protobuf)
        {
            request.Context.Audit?.SetResponse(json);
            return BodyWriter.WriteAsync(request.Http, status, format, ProtobufFormOf(request, json, format.Form).Encode(json));
        }
        if (format.Form == ObjectForm.Full)
            return BodyWriter.WriteAsync(request.Http, status, format, json, kindFirst: !request.Resource.IsCustom);
        var buffer = new ArrayBufferWriter<byte>(json.Length);
        new ObjectWriter(request.Resource, format, Include(request.Http), request.Context.Time, printer).WriteObject(buffer, json);
        return BodyWriter.WriteAsync(request.Http, status, format, buffer.WrittenMemory);
    }

    /// <summary>Writes the error as a Status, with its HTTP status code.</summary>
    public static ValueTask WriteErrorAsync(HttpContext http, StatusException error)
    {
        http.Response.Headers.Remove("Content-Encoding"); // of a list that has failed before its first piece
        if (error.RetryAfter is { } wait)
            http.Response.Headers.RetryAfter = ((long)wait.TotalSeconds).ToString(System.Globalization.CultureInfo.InvariantCulture);
        ResponseFormat format = AcceptHeader.Negotiate(http.Request.Headers.Accept, false, forms: false, protobuf: true) ?? default;
        byte[] json = error.ToUtf8Json();
        return BodyWriter.WriteAsync(http, error.Code, format, format.Protobuf ? ProtobufForm.Status.Encode(json) : json);
    }

    public static void AddWarnings(HttpContext http, RequestContext context)
    {
        foreach (string warning in context.Warnings)
            BodyWriter.Warn(http, warning);
    }

    /// <summary><c>?includeObject=</c> of a Table.</summary>
    /// <exception cref="StatusException">400: the value is not None, Metadata or Object.</exception>
    public static IncludeObject Include(HttpContext http) => ListQuery.Text(http.Request.Query, "includeObject") switch
    {
        "" or "Metadata" => IncludeObject.Metadata,
        "None" => IncludeObject.None,
        "Object" => IncludeObject.Object,
        var other => throw ApiErrors.BadRequest("Unable to convert to Table as requested: "
            + $"includeObject: Invalid value: \"{other}\": must be 'Metadata', 'Object', 'None', or empty"),
    };

    /// <summary>A response is a Status, or has the kind of the subresource, or that of the resource.</summary>
    private static ProtobufForm ProtobufFormOf(ApiRequest request, byte[] json, ObjectForm form) =>
        form == ObjectForm.Full && JsonMember.Text(json, "kind"u8) == "Status"
            ? ProtobufForm.Status
            : form.InProtobuf(request.Resource.Subresource(request.Context.Subresource)?.Type.Schema ?? request.Resource.Schema);
}
