using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Composition.Hooks;
using MiniKube.ControlPlane.ApiServer.Composition.LiveServers;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>The server: composes its parts, serves until it is told to stop, then drains.</summary>
public static class ApiServerHost
{
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    /// <summary>Time for leaving the endpoints of the kubernetes service, draining, and closing the remaining connections.</summary>
    private static readonly TimeSpan StopTime = (DrainTime * 3) + ServerLeases.MaxSlowness;

    public static async Task RunAsync(ApiServerOptions options, Embedding embedding, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        options.Validate();
        options = CertificateFolder.Apply(options);
        TimeProvider time = TimeProvider.System;
        using var storage = new StorageParts(options, time, logs);
        ILogger log = logs.CreateLogger("apiserver");
        foreach (string warning in options.Warnings())
            ApiLog.FlagWarning(log, warning);
        var health = new HealthChecks();
        MetricRegistry metrics = storage.Metrics;
        using var lifetime = new ServerLifetime();
        await using ServiceProvider services =
            ServerServices.Build(options, storage, lifetime, time, logs, embedding.Network?.Invoke(storage));
        SlowReaders? readers = options.HasGuards ? new(time) : null;
        ApiPipeline pipeline = RequestParts.Pipeline(options, storage, services, health, metrics, readers, logs, embedding);
        ServerHealth.AddChecks(health, storage.Caches, lifetime);
        embedding.AddChecks(health);
        ServerHealth.AddMetrics(metrics, storage.Caches);
        var custom = new CustomResourceLoops(storage.Served, storage.Caches, storage.Reader, services.GetRequiredService<IObjectWriter>(),
            services.GetRequiredService<WebhookClients>(), time, log);
        custom.UseSchemas(embedding.Schemas);
        custom.AddChecks(health);
        AggregationLoop aggregation = services.GetRequiredService<AggregationLoop>();
        aggregation.AddChecks(health);
        aggregation.AddMetrics(metrics);
        storage.Served.IsComplete = () => custom.IsStarted && aggregation.IsStarted;
        ServiceEndpoints endpoints = Endpoints(options, storage, services, log);
        IStartupTask[] lastHooks = options.ControlPlaneEndpoint.Length == 0 ? [endpoints] : [];
        var hooks = new PostStartHooks(
            [.. services.GetServices<IStartupTask>(), .. ServiceHooks.All(options, services, log), .. lastHooks], health, time, log);

        async Task ServeAsync(CancellationToken ending)
        {
            await using WebApplication app = await WebServer.StartAsync(options, pipeline, time, logs, ending);
            ApiLog.Serving(log, options.BindAddress, options.SecurePort);
            LoopGroup presence = AfterStart(hooks, storage.Caches, options.HasGuards, time);
            presence.AddTask("report of the start", ct => embedding.ReportStartAsync(hooks.Done, ct));
            if (options.ControlPlaneEndpoint.Length == 0)
                presence.Add("endpoints of the kubernetes service", ct => endpoints.RunAsync(hooks.Done, ct));
            await presence.RunAsync(ending);
            await endpoints.LeaveAsync();
            await DrainAsync(options, app, storage.Caches, lifetime, log);
        }

        await (embedding.Starting?.Invoke(storage, cancellationToken) ?? Task.CompletedTask);
        await new LoopGroup(time) { StopTimeout = options.ShutdownDelay + StopTime }
            .Add("caches", storage.Caches.RunAsync)
            .Add("custom resources", custom.RunAsync)
            .Add("aggregated APIs", aggregation.RunAsync)
            .AddTask("space of the store", ct => storage.Space?.RunAsync(ct) ?? Task.CompletedTask)
            .AddTask("slow readers", ct => readers?.RunAsync(ct) ?? Task.CompletedTask)
            .Add("retired metric series",
                new RetiredSeries(storage.Served, services.GetRequiredService<AggregatedApis>(), metrics, time).RunAsync)
            .AddTask("audit", ct => services.GetService<Auditor>()?.RunAsync(ct) ?? Task.CompletedTask)
            .AddTask("members of the store", storage.Discovery.RunAsync)
            .AddTask("compaction", storage.Compactor.RunAsync)
            .RunAsync("server", ServeAsync, cancellationToken);
    }

    /// <summary>The post-start hooks, and the loops that wait for them.</summary>
    private static LoopGroup AfterStart(PostStartHooks hooks, CacheSet caches, bool hasGuards, TimeProvider time) =>
        new LoopGroup(time)
            .AddTask("post-start hooks", async ct =>
            {
                await hooks.RunAsync(ct);
                caches.FillCustomResources();
            })
            .AddTask("thread pool monitor", async ct =>
            {
                await hooks.Done.WaitAsync(ct); // the start itself holds up the pool, but more threads would only take memory
                if (hasGuards)
                    await new StarvationMonitor().RunAsync(ct);
            })
            .Add("repair of the standard objects", hooks.RepeatAsync);

    private static ServiceEndpoints Endpoints(ApiServerOptions options, StorageParts storage, IServiceProvider services, ILogger log)
    {
        var self = new ServerAddress(options.Advertised, options.SecurePort);
        var objects = new KubernetesObjects(storage.Reader, services.GetRequiredService<IObjectWriter>(), followsLeases: true);
        var time = services.GetRequiredService<TimeProvider>();
        return new ServiceEndpoints(self, new ServerLeases(storage.Client, storage.Keys, time), objects, time, log);
    }

    /// <summary>The server stops being ready at once; after the delay, watches end and pending requests are completed.</summary>
    private static async Task DrainAsync(ApiServerOptions options, WebApplication app, CacheSet caches, ServerLifetime lifetime,
        ILogger log)
    {
        lifetime.BeginShutdown();
        if (options.ShutdownDelay > TimeSpan.Zero)
            await Task.Delay(options.ShutdownDelay, CancellationToken.None);
        ApiLog.Draining(log, caches.All.Sum(c => c.WatcherCount));
        lifetime.Drain();
        using var timeout = new CancellationTokenSource(DrainTime);
        await app.StopAsync(timeout.Token);
    }
}
