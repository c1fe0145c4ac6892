using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The data of one request for the log and the metrics.</summary>
public sealed class RequestTrace(long start, Gauge streams)
{
    /// <summary>Kept, so that a series that has been removed meanwhile does not return with a negative value.</summary>
    private MetricValue? _streams;

    public long Start { get; } = start;

    /// <summary>Whether this is a request that may last for hours.</summary>
    public bool IsStream => Verb.Length > 0 && RequestVerbs.IsLongRunning(Verb, Info.Subresource);

    public string Verb { get; private set; } = "";

    public RequestInfo Info { get; private set; }

    public string User { get; set; } = "";

    /// <summary>Whether the audit policy has been applied.</summary>
    public bool IsAudited { get; set; }

    public void Describe(string verb, RequestInfo info)
    {
        Verb = verb;
        Info = info;
        _streams = IsStream ? streams.With(verb.ToUpperInvariant(), info.ResourceName) : null;
        _streams?.Add(1);
    }

    public void End() => _streams?.Add(-1);
}

/// <summary>Counts and logs requests under Kubernetes' metric names.</summary>
public sealed class RequestObserver(MetricRegistry metrics, TimeProvider time, ILogger log)
{
    private static readonly double[] Buckets = [0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20,
        30, 45, 60];

    private readonly Counter _total = metrics.Counter(
        "apiserver_request_total", "Counter of apiserver requests broken out for each verb, resource, scope and HTTP response code.",
        "verb", "group", "version", "resource", "subresource", "scope", "code");

    private readonly Histogram _duration = metrics.Histogram(
        "apiserver_request_duration_seconds", "Response latency distribution in seconds, without streams.", Buckets, "verb", "group",
        "version", "resource", "subresource", "scope");

    private readonly Gauge _longRunning = metrics.Gauge("apiserver_longrunning_requests", "Number of open streams.", "verb", "resource");

    private readonly Histogram _certificates = metrics.Histogram("apiserver_client_certificate_expiration_seconds",
        "Distribution of the remaining lifetime on the certificate used to authenticate a request.",
        [0, 1800, 3600, 7200, 21600, 43200, 86400, 172800, 345600, 604800, 2592000, 7776000, 15552000, 31104000]);

    public RequestTrace Begin() => new(time.GetTimestamp(), _longRunning);

    /// <summary>Records when the client's certificate expires. This throws on a broken connection, so it must not be part of
    /// <see cref="End"/>, where it would prevent the request from being audited.</summary>
    public void CountCertificate(HttpContext http)
    {
        if (http.Connection.ClientCertificate is { } certificate)
            _certificates.Observe((certificate.NotAfter.ToUniversalTime() - time.GetUtcNow().UtcDateTime).TotalSeconds);
    }

    public void End(HttpContext http, RequestTrace trace)
    {
        TimeSpan took = time.GetElapsedTime(trace.Start);
        trace.End();
        if (trace.Verb.Length > 0)
            Count(http, trace, trace.IsStream ? null : took);
        if (log.IsEnabled(LogLevel.Debug))
            ApiLog.Request(log, http.Request.Method, http.Request.Path + http.Request.QueryString, http.Response.StatusCode,
                took.TotalMilliseconds, trace.User, http.Request.Headers.UserAgent.ToString());
    }

    private void Count(HttpContext http, RequestTrace trace, TimeSpan? took)
    {
        RequestInfo i = trace.Info;
        string scope = i.Name.Length > 0 ? "resource" : i.InNamespace ? "namespace" : "cluster";
        string verb = trace.Verb.ToUpperInvariant();
        // A backend can answer with any of 800 codes. HTTP treats an unknown one like the first of its class.
        int sent = http.Response.StatusCode;
        string code = (Enum.IsDefined((HttpStatusCode)sent) ? sent : sent / 100 * 100).ToString(CultureInfo.InvariantCulture);
        _total.With(verb, i.Group, i.Version, i.ResourceName, i.Subresource, scope, code).Increment();
        if (took is { } t)
            _duration.With(verb, i.Group, i.Version, i.ResourceName, i.Subresource, scope).Observe(t.TotalSeconds);
    }
}
