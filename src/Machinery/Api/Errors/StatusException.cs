using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Api.Errors;

/// <summary>An API error on its way to or from the wire. It carries the whole <see cref="Meta.Status"/>; the HTTP code is
/// the status' own. Made by <see cref="ApiErrors"/> in a server and from the response body in a client.</summary>
public sealed class StatusException : Exception
{
    public StatusException(Status status)
        : this(status, null)
    {
    }

    public StatusException(Status status, Exception? inner)
        : base(status.Message ?? status.Reason ?? "unknown", inner) => Status = status;

    public Status Status { get; }

    /// <summary>The HTTP code to answer with; 500 where the status names none.</summary>
    public int Code => Status.Code is > 0 ? Status.Code.Value : (int)HttpStatusCode.InternalServerError;

    /// <summary>One of <see cref="StatusReason"/>; empty if the server gave none.</summary>
    public string Reason => Status.Reason ?? StatusReason.Unknown;

    /// <summary>How long the server asks the client to wait before it tries again, or null.</summary>
    public TimeSpan? RetryAfter => Status.Details?.RetryAfterSeconds is > 0 and var s ? TimeSpan.FromSeconds(s) : null;

    /// <summary>An admission webhook can refuse with any code, reason and causes, so they say nothing about the stored object. Only
    /// the message identifies such a refusal, here and in Kubernetes.</summary>
    public bool IsWebhookRefusal => Message.StartsWith(ApiErrors.WebhookPrefix, StringComparison.Ordinal);

    public bool IsNotFound => !IsWebhookRefusal && Is(StatusReason.NotFound, HttpStatusCode.NotFound);

    public bool IsAlreadyExists => !IsWebhookRefusal && Reason == StatusReason.AlreadyExists;

    /// <summary>The write was based on an old resourceVersion, apply met fields of another manager, or the object has been replaced.
    /// For a patch with the UID of a replaced object, the server answers that the UID is immutable.</summary>
    public bool IsConflict => !IsWebhookRefusal && (Is(StatusReason.Conflict, HttpStatusCode.Conflict)
        || (IsInvalid && Status.Details?.Causes?.Any(cause => cause.Field == "metadata.uid") == true));

    public bool IsInvalid => Is(StatusReason.Invalid, HttpStatusCode.UnprocessableEntity);

    public bool IsBadRequest => Is(StatusReason.BadRequest, HttpStatusCode.BadRequest);

    /// <inheritdoc cref="ApiErrors.Unclassified"/>
    public bool IsUnclassified => Code == (int)HttpStatusCode.InternalServerError && Reason == StatusReason.Unknown;

    public bool IsUnauthorized => Is(StatusReason.Unauthorized, HttpStatusCode.Unauthorized);

    public bool IsForbidden => Is(StatusReason.Forbidden, HttpStatusCode.Forbidden);

    public bool IsMethodNotSupported => Is(StatusReason.MethodNotAllowed, HttpStatusCode.MethodNotAllowed);

    /// <summary>The requested revision is gone (410): list again and start the watch from there.</summary>
    public bool IsExpired => Reason is StatusReason.Expired or StatusReason.Gone || Code == (int)HttpStatusCode.Gone;

    public bool IsTooManyRequests => Is(StatusReason.TooManyRequests, HttpStatusCode.TooManyRequests);

    public bool IsServiceUnavailable => Is(StatusReason.ServiceUnavailable, HttpStatusCode.ServiceUnavailable);

    public bool IsTimeout => Reason is StatusReason.Timeout or StatusReason.ServerTimeout;

    /// <summary>The object's namespace is being deleted, so nothing can be created in it.</summary>
    public bool IsNamespaceTerminating => !IsWebhookRefusal && HasCause(CauseReason.NamespaceTerminating);

    /// <summary>Whether one of the details' causes has this reason.</summary>
    public bool HasCause(string reason) => Status.Details?.Causes?.Any(c => c.Reason == reason) == true;

    /// <summary>The UTF-8 JSON of the status, as it is sent.</summary>
    public byte[] ToUtf8Json() => ApiJson.Serialize(Status);

    // The code decides only where the reason does not name something of its own (AlreadyExists is also 409).
    private bool Is(string reason, HttpStatusCode code) =>
        Reason == reason || (Reason == StatusReason.Unknown && Code == (int)code);
}
