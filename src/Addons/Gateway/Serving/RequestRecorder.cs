using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>A request as the client has sent it, and where it went.</summary>
/// <param name="Path">Normalized.</param>
/// <param name="SentPath">The same path as the backend gets it.</param>
/// <param name="Query">Escaped; empty, or with its question mark.</param>
internal sealed record Exchange(HttpContext Http, RequestOrigin Origin, string Host, string Path, string SentPath, string Query)
{
    public RouteSource Source { get; set; } = RouteSource.None;

    public Backend? Backend { get; set; }

    public string? Endpoint { get; set; }
}

/// <summary>Keeps the metrics of requests, and writes the access log. That has no queries, because they can contain secrets.</summary>
internal sealed class RequestRecorder(MetricRegistry metrics, TimeProvider time, ILogger log)
{
    private readonly Counter _requests = metrics.Counter("minikube_gateway_requests_total",
        "Requests that have ended.", "kind", "route_namespace", "route", "backend", "method", "code");

    private readonly Histogram _durations = metrics.Histogram("minikube_gateway_request_duration_seconds",
        "The time from the headers of a request to the end of its response.", MetricRegistry.LatencyBuckets,
        "kind", "route_namespace", "route", "backend");

    private readonly MetricValue _inFlight =
        metrics.Gauge("minikube_gateway_requests_in_flight", "Requests and upgraded connections in progress.").With();

    private HashSet<RouteSource> _sources = [];

    public async Task RecordAsync(Exchange exchange, bool isLogged, Func<Task> answer)
    {
        var (http, start, status) = (exchange.Http, time.GetTimestamp(), StatusCodes.Status500InternalServerError);
        _inFlight.Add(1);
        try
        {
            await answer();
            status = http.RequestAborted.IsCancellationRequested && !http.Response.HasStarted
                ? StatusCodes.Status499ClientClosedRequest : http.Response.StatusCode;
        }
        finally
        {
            _inFlight.Add(-1);
            var elapsed = time.GetElapsedTime(start);
            var milliseconds = (long)elapsed.TotalMilliseconds;
            Count(exchange, status, elapsed);
            if (isLogged)
            {
                log.Request(exchange.Origin.Client, http.Request.Method, exchange.Origin.Scheme, exchange.Host, exchange.Path, status,
                    milliseconds, exchange.Source, exchange.Endpoint ?? "-");
            }
        }
    }

    /// <summary>Removes the series of all other objects. Calls must not overlap.</summary>
    public void Keep(IEnumerable<RouteSource> sources)
    {
        HashSet<RouteSource> kept = [RouteSource.None, .. sources];
        if (!_sources.IsSubsetOf(kept))
        {
            metrics.RemoveSeries(labels => labels.TryGetValue("route", out var name)
                && !kept.Contains(new RouteSource(labels["kind"], labels["route_namespace"], name)));
        }

        _sources = kept;
    }

    private void Count(Exchange exchange, int status, TimeSpan elapsed)
    {
        var ((kind, ns, name), backend, method) = (exchange.Source, exchange.Backend?.Service ?? "", exchange.Http.Request.Method);
        if (method is not ("GET" or "HEAD" or "POST" or "PUT" or "PATCH" or "DELETE" or "OPTIONS" or "CONNECT")) method = "other";
        _requests.With(kind, ns, name, backend, method, status.ToString(CultureInfo.InvariantCulture)).Increment();
        _durations.With(kind, ns, name, backend).Observe(elapsed.TotalSeconds);
    }
}
