using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <summary>Collects the audit data of a request that the audit policy selects. Only
/// <see cref="Annotate"/> is thread-safe: the objects of a collection are deleted in parallel.</summary>
/// <param name="attributes">With the user who has authenticated; with one without a name if that has failed.</param>
public sealed class AuditedRequest(AuthorizationAttributes attributes, AuditDecision decision)
{
    public const string Truncated = "audit.k8s.io/truncated";

    /// <summary>A larger response is left out.</summary>
    public const int MaxObjectBytes = ApiLimits.BodyBytes;

    private const int MaxAnnotationText = 256 * 1024;

    private readonly SortedDictionary<string, string> _annotations = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private int _annotationText;

    public AuthorizationAttributes Attributes => attributes;

    public AuditDecision Decision => decision;

    /// <summary>Whether the backends had room for the request when it began. False if it was not authenticated.</summary>
    public bool IsAdmitted { get; set; }

    public string Id { get; init; } = "";

    public DateTimeOffset Received { get; init; }

    public UserInfo? ImpersonatedUser { get; set; }

    /// <summary>Has the name of an object that is created.</summary>
    public RequestContext? Context { get; private set; }

    /// <summary>The error that the client gets.</summary>
    public StatusException? Error { get; set; }

    /// <summary>Whether the server has failed unexpectedly.</summary>
    public bool HasPanicked { get; set; }

    public IReadOnlyDictionary<string, string> Annotations => _annotations;

    /// <summary>JSON; empty if there is none.</summary>
    public ReadOnlyMemory<byte> RequestObject { get; private set; }

    public ReadOnlyMemory<byte> ResponseObject { get; private set; }

    public static AuditedRequest? Of(HttpContext http) => http.Features.Get<AuditedRequest>();

    /// <summary>The first value of a key stays, so that a webhook cannot replace what the server has recorded. A value is cut to half of
    /// the remaining space, because users could otherwise hide it, or the next ones, by making it long.</summary>
    public void Annotate(string key, string value)
    {
        lock (_gate)
        {
            if (_annotations.ContainsKey(key)) return;
            int most = (MaxAnnotationText - _annotationText - key.Length) >> 1;
            if (value.Length > most) _annotations[Truncated] = "true";
            if (most < 0) return;
            string kept = _annotations[key] = value[..Math.Min(value.Length, most)];
            _annotationText += key.Length + kept.Length;
        }
    }

    public void Authorized(AuthorizationDecision result)
    {
        Annotate("authorization.k8s.io/decision", result.IsAllowed ? "allow" : "forbid");
        Annotate("authorization.k8s.io/reason", result.Reason);
    }

    /// <param name="patch">Empty for other verbs, whose objects are recorded once they are decoded.</param>
    public void Handle(RequestContext context, byte[] patch, bool isYaml)
    {
        Context = context;
        if (decision.Level < AuditLevel.Request || patch.Length == 0) return;
        try
        {
            RequestObject = isYaml ? YamlDocuments.ToJson(patch) : patch;
        }
        catch (DecodeException)
        {
            // The request is refused for the same reason.
        }
    }

    /// <summary>Records the object as it is now.</summary>
    public void SetRequest(JsonObject document)
    {
        if (decision.Level >= AuditLevel.Request) RequestObject = ObjectJson.ToBytes(document);
    }

    /// <summary>Whether a response of this size is recorded.</summary>
    public bool TakesResponse(long size)
    {
        if (decision.Level < AuditLevel.RequestResponse || !attributes.IsResourceRequest) return false;
        if (size > MaxObjectBytes) _annotations[Truncated] = "true";
        return size <= MaxObjectBytes;
    }

    /// <param name="json">Must not change afterwards.</param>
    public void SetResponse(ReadOnlyMemory<byte> json)
    {
        if (TakesResponse(json.Length)) ResponseObject = json;
    }
}
