using Microsoft.Extensions.Hosting;
using MiniKube.Addons.Metrics.Configuration;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.Addons.Metrics;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<MetricsOptions>("mk-metrics", args, "MK_METRICS");
        if (flags.Options is not { } options) return flags.Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddMetricsServer(options);
        return await builder.RunAsProcessAsync("mk-metrics", options.Logging);
    }
}
