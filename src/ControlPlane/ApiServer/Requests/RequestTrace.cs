using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The data of one request for the log and the metrics.</summary>
public sealed class RequestTrace(TimeProvider time, Gauge? streams = null)
{
    private readonly Lock _gate = new();

    /// <summary>Kept, so that a series that has been removed meanwhile does not return with a negative value.</summary>
    private MetricValue? _streams;
    private int _waits;
    private long _waitStart;

    public long Start { get; } = time.GetTimestamp();

    /// <summary>Whether this is a request that may last for hours.</summary>
    public bool IsStream => Verb.Length > 0 && RequestVerbs.IsLongRunning(Verb, Info.Subresource);

    public string Verb { get; private set; } = "";

    public RequestInfo Info { get; private set; }

    public string User { get; set; } = "";

    /// <summary>Whether the audit policy has been applied.</summary>
    public bool IsAudited { get; set; }

    /// <summary>The values of <see cref="RequestObserver.Labels"/>.</summary>
    internal string[] Labels { get; private set; } = [];

    internal bool IsDryRun { get; set; }

    internal bool IsDeprecated { get; set; }

    /// <summary>Whether the request has passed all limits, and has reached its verb.</summary>
    internal bool IsDispatched { get; set; }

    internal bool HasTimedOut { get; set; }

    /// <summary>The bytes of a list that is sent in pieces.</summary>
    internal long StreamedBytes { get; set; }

    /// <summary>The time spent waiting for seats and for admission webhooks. Waits that overlap count once.</summary>
    internal TimeSpan Waited { get; private set; }

    public void Describe(string verb, RequestInfo info, bool isApply = false, string component = "apiserver")
    {
        (Verb, Info) = (verb, info);
        string scope = info.Name.Length > 0 || verb == "create" ? "resource" : info.InNamespace ? "namespace" : "cluster";
        Labels = [VerbLabel(isApply), info.Group, info.Version, info.ResourceName, info.Subresource, scope, component];
        _streams = IsStream ? streams?.With(Labels) : null;
        _streams?.Add(1);
    }

    public void End() => _streams?.Add(-1);

    internal void BeginWait()
    {
        lock (_gate)
        {
            if (_waits++ == 0) _waitStart = time.GetTimestamp();
        }
    }

    internal void EndWait()
    {
        lock (_gate)
        {
            if (--_waits == 0) Waited += time.GetElapsedTime(_waitStart);
        }
    }

    private string VerbLabel(bool isApply) => Verb switch
    {
        _ when RequestVerbs.IsForwarded(Info.Subresource) => "CONNECT",
        "create" => "POST",
        "update" => "PUT",
        "patch" when isApply => "APPLY",
        "deletecollection" => "DELETE",
        _ => Verb.ToUpperInvariant(),
    };
}
