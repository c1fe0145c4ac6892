using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>Counts and logs requests under Kubernetes' metric names.</summary>
public sealed class RequestObserver(MetricRegistry metrics, TimeProvider time, ILogger log)
{
    internal static readonly string[] Labels = ["verb", "group", "version", "resource", "subresource", "scope", "component"];

    private static readonly double[] Buckets = [0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60];

    private readonly Counter _total = metrics.Counter("apiserver_request_total",
        "Counter of apiserver requests broken out for each verb, resource, scope and HTTP response code.", [.. Labels, "dry_run", "code"]);

    private readonly Histogram _duration = metrics.Histogram("apiserver_request_duration_seconds",
        "Response latency distribution in seconds, without streams.", [0.005, 0.025, .. Buckets], [.. Labels, "dry_run"]);

    private readonly Histogram _ownDuration = metrics.Histogram("apiserver_request_sli_duration_seconds",
        "Response latency in seconds, without the waits for admission webhooks and for priority and fairness.", Buckets, Labels);

    private readonly Histogram _sizes = metrics.Histogram("apiserver_response_sizes", "Bytes in the responses to GET and LIST.",
        MetricRegistry.ExponentialBuckets(1000, 10, 7), Labels);

    private readonly Counter _terminations = metrics.Counter("apiserver_request_terminations_total",
        "Requests that the server refused because of its load, or ended at their deadline.", [.. Labels, "code"]);

    private readonly Gauge _deprecated = metrics.Gauge("apiserver_requested_deprecated_apis",
        "1 for each deprecated API that has been requested.", "group", "version", "resource", "subresource", "removed_release");

    private readonly Gauge _longRunning = metrics.Gauge("apiserver_longrunning_requests", "Number of open streams.", Labels);

    private readonly Histogram _certificates = metrics.Histogram("apiserver_client_certificate_expiration_seconds",
        "Distribution of the remaining lifetime on the certificate used to authenticate a request.",
        [0, 1800, 3600, 7200, 21600, 43200, 86400, 172800, 345600, 604800, 2592000, 7776000, 15552000, 31104000]);

    public RequestTrace Begin() => new(time, _longRunning);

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
            Count(http, trace, took);
        if (log.IsEnabled(LogLevel.Debug))
            ApiLog.Request(log, http.Request.Method, http.Request.Path + http.Request.QueryString, http.Response.StatusCode,
                took.TotalMilliseconds, trace.User, http.Request.Headers.UserAgent.ToString());
    }

    private void Count(HttpContext http, RequestTrace trace, TimeSpan took)
    {
        // A backend can answer with any of 800 codes. HTTP treats an unknown one like the first of its class.
        int sent = http.Response.StatusCode;
        string code = (Enum.IsDefined((HttpStatusCode)sent) ? sent : sent / 100 * 100).ToString(CultureInfo.InvariantCulture);
        ReadOnlySpan<string> labels = [.. trace.Labels, trace.IsDryRun ? "All" : "", code];
        _total.With(labels).Increment();
        if (trace.HasTimedOut || (sent == StatusCodes.Status429TooManyRequests && !trace.IsDispatched))
            _terminations.With([.. trace.Labels, code]).Increment();
        if (trace is { IsDeprecated: true, Info: var info })
            _deprecated.With(info.Group, info.Version, info.ResourceName, info.Subresource, "").Set(1);
        if (trace.IsStream)
            return;
        _duration.With(labels[..^1]).Observe(took.TotalSeconds);
        if (!trace.IsDryRun)
            _ownDuration.With(trace.Labels).Observe((took - trace.Waited).TotalSeconds);
        if (trace.Verb is "get" or "list" && (http.Response.ContentLength ?? trace.StreamedBytes) is > 0 and var bytes)
            _sizes.With(trace.Labels).Observe(bytes);
    }
}
