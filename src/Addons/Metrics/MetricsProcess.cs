using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Metrics.Configuration;
using MiniKube.Addons.Metrics.Logging;
using MiniKube.Addons.Metrics.Protections;
using MiniKube.Addons.Metrics.Scraping;
using MiniKube.Addons.Metrics.Serving;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Addons.Metrics;

/// <summary>The metrics server as a process.</summary>
internal static class MetricsProcess
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TrustInterval = TimeSpan.FromMinutes(5);

    public static async Task RunAsync(MetricsOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var log = logs.CreateLogger("metrics");
        var settings = new KubeClientOptions { UserAgent = "mk-metrics", LoggerFactory = logs };
        await using var client = options.Kubeconfig.Length > 0
            ? KubeClient.FromKubeConfig(options.Kubeconfig, settings)
            : KubeClient.InCluster(settings);
        using var usage = new UsageStore(TimeProvider.System);
        var trust = new FrontProxyTrust(client);
        await using var scraping = new ScrapeLoop(client, usage, options, TimeProvider.System, log);
        var names = new ObjectNames(client);
        using var certificate = new ServingCertificate(options.Service);

        var checks = new HealthChecks();
        checks.Add("front-proxy", HealthEndpoints.Readyz, () => trust.IsKnown ? null : "the API server's authority is not known yet");
        await using var health = await HealthServer.StartAsync(
            new HealthServerOptions { Address = options.BindAddress, Port = options.HealthPort, Tls = false }, checks, null, logs,
            cancellationToken);
        // The startup probe only connects, so the port opens when requests can be answered.
        await RepeatAsync(trust.RefreshAsync, log, cancellationToken);
        await using var api = await ServeAsync(options, new MetricsApi(usage, names, trust), certificate, logs, cancellationToken);
        log.Serving(MetricsApi.Root, options.SecurePort);
        await new LoopGroup()
            .Add("scraping", scraping.RunAsync)
            .Add("trust", stop => MaintainAsync(trust.RefreshAsync, log, stop))
            .Add("certificate", stop => MaintainAsync(token => certificate.PublishAsync(client, token), log, stop))
            .RunAsync(cancellationToken);
    }

    private static async Task<WebApplication> ServeAsync(MetricsOptions options, MetricsApi api, ServingCertificate certificate,
        ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(logs).LeaveSignalsToProcess();
        builder.WebHost.UseKestrelForUntrustedClients().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = 0;
            kestrel.Listen(IPAddress.Parse(options.BindAddress), options.SecurePort, listen =>
            {
                listen.Protocols = HttpProtocols.Http1; // an HTTP/2 connection can hold megabytes of headers
                listen.Use(new ConnectionShares(HealthServer.Connections).Limit);
                listen.UseTls(() => certificate.Certificate, null, ClientCertificates.Requested);
            });
        });
        var app = builder.Build();
        app.Run(UntrustedClients.TakingTurns(api.HandleAsync));
        await app.StartAsync(cancellationToken);
        return app;
    }

    /// <summary>Repeats an exchange of authorities: that of the API servers may be replaced, and the APIService created anew.</summary>
    private static async Task MaintainAsync(Func<CancellationToken, Task> exchange, ILogger log, CancellationToken cancellationToken)
    {
        while (true)
        {
            await RepeatAsync(exchange, log, cancellationToken);
            await Task.Delay(TrustInterval, cancellationToken);
        }
    }

    private static async Task RepeatAsync(Func<CancellationToken, Task> step, ILogger log, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await step(cancellationToken);
                return;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or StatusException or InvalidDataException)
            {
                log.ServerFailed(e.Message);
                await Task.Delay(Retry, cancellationToken);
            }
        }
    }
}
