using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <summary>Writes an <c>Event</c> of audit.k8s.io/v1 as one line of JSON, whatever the client has sent.</summary>
internal static class AuditEvent
{
    /// <summary>Patches, lists and tables wrap objects.</summary>
    private const int MaxDepth = JsonLimits.ObjectDepth + 4;

    private const int MaxUserAgent = 1024;
    private const int MaxForwardedAddresses = 32;

    public static byte[] Write(HttpContext http, AuditedRequest request, AuditStage stage, DateTimeOffset now)
    {
        JsonNode? sent = Document(request.RequestObject, request);
        JsonNode? answered = Document(request.ResponseObject, request);
        var members = new (string Name, JsonNode? Value)[]
        {
            ("kind", "Event"),
            ("apiVersion", "audit.k8s.io/v1"),
            ("level", request.Decision.Level.ToString()),
            ("auditID", request.Id),
            ("stage", stage.ToString()),
            ("requestURI", Target(http)),
            ("verb", request.Attributes.Verb),
            ("user", User(request.Attributes.User)),
            ("impersonatedUser", request.ImpersonatedUser is { } other ? User(other) : null),
            ("authenticationMetadata", http.Features.Get<ImpersonationMode>()?.Constraint is { } verb
                ? new JsonObject { ["impersonationConstraint"] = verb }
                : null),
            ("sourceIPs", new JsonArray([.. SourceAddresses(http).Select(a => (JsonNode)a)])),
            ("userAgent", UserAgent(http.Request.Headers.UserAgent.ToString())),
            ("objectRef", request.Attributes.IsResourceRequest ? Reference(request) : null),
            ("responseStatus", stage == AuditStage.RequestReceived ? null : Status(http, request)),
            ("requestObject", sent),
            ("responseObject", answered),
            ("requestReceivedTimestamp", Timestamp(request.Received)),
            ("stageTimestamp", Timestamp(now)),
            ("annotations", request.Annotations.Count == 0 ? null : Object(request.Annotations.Select(a => (a.Key, (JsonNode?)a.Value)))),
        };
        return ObjectJson.ToBytes(Object(members));
    }

    private static JsonObject Object(params IEnumerable<(string Name, JsonNode? Value)> members) =>
        new(members.Where(m => m.Value is not null).Select(m => KeyValuePair.Create(m.Name, m.Value)));

    private static JsonNode? Text(string value) => value.Length == 0 ? null : (JsonNode)value;

    private static string Target(HttpContext http) =>
        http.Features.Get<IHttpRequestFeature>()?.RawTarget is { Length: > 0 } raw ? raw : http.Request.Path + http.Request.QueryString;

    private static string Timestamp(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    private static JsonObject User(UserInfo user) => user.Name.Length == 0 ? [] : ApiJson.ToDocument(TokenReviews.Wire(user));

    private static JsonNode? UserAgent(string text) => Text(text.Length > MaxUserAgent ? text[..MaxUserAgent] + "...TRUNCATED" : text);

    /// <summary>Only the last address can be trusted. The others come from headers that the client or a proxy set.</summary>
    private static IEnumerable<string> SourceAddresses(HttpContext http)
    {
        string[] claimed =
            $"{http.Request.Headers["X-Forwarded-For"]},{http.Request.Headers["X-Real-Ip"]}".Split(',', StringSplitOptions.TrimEntries);
        IPAddress? peer =
            http.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : http.Connection.RemoteIpAddress;
        return claimed.Take(MaxForwardedAddresses).Select(text => IPAddress.TryParse(text, out IPAddress? address) ? address : null)
            .Where(address => !Equals(address, peer)).Distinct().Append(peer).OfType<IPAddress>().Select(address => address.ToString());
    }

    private static JsonObject Reference(AuditedRequest request)
    {
        var a = request.Attributes;
        return Object(("resource", Text(a.Resource)), ("namespace", Text(a.Namespace)),
            ("name", Text(a.Name.Length > 0 ? a.Name : request.Context?.Name ?? "")), ("apiGroup", Text(a.Group)),
            ("apiVersion", Text(a.Version)), ("subresource", Text(a.Subresource)));
    }

    private static JsonObject Status(HttpContext http, AuditedRequest request)
    {
        if (request.Error?.Status is not { } status) return Object(("metadata", new JsonObject()), ("code", http.Response.StatusCode));
        // These errors quote the body.
        if (request.Attributes.Resource == "secrets" && request.Decision.Level < AuditLevel.Request
            && (status.Code is 400 or 422 || request.Error.IsUnclassified))
            status = status with { Message = null, Details = null };
        return ApiJson.ToDocument(status with { ApiVersion = null, Kind = null });
    }

    /// <summary>Uses the reader of request bodies, so that whatever the server accepts can be recorded.</summary>
    private static JsonNode? Document(ReadOnlyMemory<byte> json, AuditedRequest request)
    {
        if (json.IsEmpty) return null;
        try
        {
            JsonNode? document = JsonTree.Parse(json.Span, repeated: [], MaxDepth);
            if (request.Decision.OmitsManagedFields && document is JsonObject whole)
            {
                foreach (JsonNode? item in (whole["items"] as JsonArray ?? []).Append(whole))
                    ((item as JsonObject)?["metadata"] as JsonObject)?.Remove("managedFields");
            }
            return document;
        }
        catch (JsonException)
        {
            request.Annotate(AuditedRequest.Truncated, "true");
            return null;
        }
    }
}
