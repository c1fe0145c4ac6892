using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>The paths of the kubelet's port.</summary>
public sealed class KubeletEndpoints(
    PodManager pods, HealthChecks health, MetricRegistry metrics, ContainerLogs logs, Sessions sessions, PortForwarding forwarding,
    IServerFilters filters, StatsSummary stats, ProbeMetrics probes, KubeletSettings settings)
{
    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/healthz", HealthAsync);
        app.MapGet("/healthz/{name}", HealthAsync);
        app.MapGet("/pods",
            http => WriteJsonAsync(http,
                ApiJson.Serialize(new PodList { ApiVersion = "v1", Kind = "PodList", Metadata = new ListMeta(), Items = pods.List() })));
        app.MapGet("/runningpods/",
            http => WriteJsonAsync(http,
                ApiJson.Serialize(new PodList { ApiVersion = "v1", Kind = "PodList", Metadata = new ListMeta(), Items = pods.List() })));
        app.MapGet("/containerLogs/{ns}/{pod}/{container}", filters.ForLogs(logs.ServeAsync));
        foreach (var pattern in new[] { "/{ns}/{pod}/{container}", "/{ns}/{pod}/{uid}/{container}" })
        {
            app.MapMethods("/exec" + pattern, ["GET", "POST"], Session(http => sessions.ServeAsync(http, SessionKind.Exec)));
            app.MapMethods("/attach" + pattern, ["GET", "POST"], Session(http => sessions.ServeAsync(http, SessionKind.Attach)));
            app.MapPost("/run" + pattern, sessions.RunOnceAsync);
        }
        app.MapMethods("/portForward/{ns}/{pod}", ["GET", "POST"], Session(forwarding.ServeAsync));
        app.MapMethods("/portForward/{ns}/{pod}/{uid}", ["GET", "POST"], Session(forwarding.ServeAsync));
        app.MapGet("/stats/summary", async http =>
            await WriteJsonAsync(http, await stats.SummaryAsync(http.Request.Query["only_cpu_and_memory"] == "true", http.RequestAborted)));
        app.MapMethods("/logs/{**path}", ["GET", "HEAD"], http => new NodeLogs(NodeLogs.SystemFolder, settings.LogRoot).ServeAsync(http));
        app.MapGet("/metrics", http => WriteTextAsync(http, metrics.Render()));
        app.MapGet("/metrics/resource", async http => await WriteTextAsync(http, await stats.ResourceMetricsAsync(http.RequestAborted)));
        app.MapGet("/metrics/cadvisor", async http => await WriteTextAsync(http, await stats.CadvisorMetricsAsync(http.RequestAborted)));
        app.MapGet("/metrics/probes", http => WriteTextAsync(http, probes.Render()));
        app.MapGet("/metrics/slis", async http => await WriteTextAsync(http, await health.MetricsAsync(http.RequestAborted)));
        app.MapGet("/configz", http => WriteJsonAsync(http,
            Encoding.UTF8.GetBytes(new JsonObject { ["kubeletconfig"] = KubeletConfiguration.Of(settings) }.ToJsonString())));
    }

    private RequestDelegate Session(RequestDelegate serve) => filters.ForSessions(serve);

    private async Task HealthAsync(HttpContext http) => await HealthHandler.TryHandleAsync(http, health);

    private static async Task WriteJsonAsync(HttpContext http, byte[] body)
    {
        http.Response.ContentType = "application/json";
        await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    private static async Task WriteTextAsync(HttpContext http, string text)
    {
        http.Response.ContentType = MetricRegistry.ContentType;
        await http.Response.WriteAsync(text, http.RequestAborted);
    }
}
