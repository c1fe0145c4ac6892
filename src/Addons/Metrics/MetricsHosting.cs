using Microsoft.Extensions.DependencyInjection;
using MiniKube.Addons.Metrics.Configuration;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Addons.Metrics;

/// <summary>Adds the metrics server to a host.</summary>
public static class MetricsHosting
{
    public static IServiceCollection AddMetricsServer(this IServiceCollection services, MetricsOptions options) =>
        services.AddComponent((logs, stop) => MetricsProcess.RunAsync(options, logs, stop));
}
