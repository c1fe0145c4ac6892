using System.Text.Json.Serialization;

namespace MiniKube.Cli.Mk.Drills.Load;

[JsonConverter(typeof(JsonStringEnumConverter<RequestKind>))]
public enum RequestKind
{
    /// <summary>Adds a value to a ConfigMap.</summary>
    Write,

    /// <summary>Lists pods.</summary>
    Read,

    /// <summary>An HTTP request to the pods of a Service.</summary>
    Service,
}

/// <param name="At">When it was sent, since the load began.</param>
/// <param name="Error">Null if it succeeded.</param>
/// <param name="Client">Which of several clients that send requests of this kind sent it.</param>
public readonly record struct Request(RequestKind Kind, TimeSpan At, TimeSpan Took, string? Error, int Client = 0);

/// <summary>Every request of the load. Safe for concurrent use.</summary>
public sealed class RequestLog
{
    private readonly Lock _gate = new();
    private readonly List<Request> _requests = [];

    /// <summary>When each client sent its last request that succeeded, and its last that failed.</summary>
    private readonly Dictionary<(RequestKind Kind, int Client), (TimeSpan Success, TimeSpan Failure)> _last = [];

    public void Add(Request request)
    {
        lock (_gate)
        {
            _requests.Add(request);
            var key = (request.Kind, request.Client);
            var (success, failure) = _last.GetValueOrDefault(key);
            _last[key] = request.Error is null ? (request.At, failure) : (success, request.At);
        }
    }

    /// <summary>Whether every client has sent a request since then that succeeded.</summary>
    public bool AllSucceedSince(RequestKind kind, TimeSpan begin)
    {
        lock (_gate) return _last.Where(l => l.Key.Kind == kind).All(l => l.Value.Success >= begin);
    }

    /// <summary>Whether a client has sent a request since then that failed.</summary>
    public bool AnyFailsSince(RequestKind kind, TimeSpan begin)
    {
        lock (_gate) return _last.Any(l => l.Key.Kind == kind && l.Value.Failure >= begin);
    }

    public IReadOnlyList<Request> ToList()
    {
        lock (_gate) return [.. _requests];
    }
}
