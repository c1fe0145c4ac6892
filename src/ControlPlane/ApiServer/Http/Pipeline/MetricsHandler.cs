using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>GET /metrics and /metrics/slis.</summary>
public sealed class MetricsHandler(MetricRegistry metrics, HealthChecks health, StoreSizeMetric size) : IPathHandler
{
    public async ValueTask<bool> TryHandleAsync(HttpContext http)
    {
        if (http.Request.Path == "/metrics")
            await size.RefreshAsync();
        string? text = http.Request.Path.Value switch
        {
            "/metrics" => metrics.Render(),
            "/metrics/slis" => await health.MetricsAsync(http.RequestAborted),
            _ => null,
        };
        if (text is null)
            return false;
        http.Response.ContentType = MetricRegistry.ContentType;
        await BodySender.SendAsync(http, Encoding.UTF8.GetBytes(text));
        return true;
    }
}
