using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Metrics;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.LeaderElection;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Scheduler;

/// <summary>The scheduler's port for health and metrics.</summary>
internal static class HealthPort
{
    /// <summary>Null if the port is 0.</summary>
    public static async Task<HealthServer?> StartAsync(
        SchedulerOptions options, InformerFactory informers, LeaderElector? elector, MetricRegistry metrics, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        if (options.SecurePort == 0) return null;
        var checks = new HealthChecks();
        checks.Add("informer-sync", HealthEndpoints.Readyz,
            () => informers.For<Node>().HasSynced && informers.For<Pod, PodInfo>(PodInfo.Of).HasSynced ? null : "informers not synced yet");
        if (elector is not null)
            metrics.Observe("leader_election_master_status", "1 while this process leads.", "name", options.LeaseName,
                () => elector.IsLeader ? 1 : 0);
        var port = HealthServerOptions.From(options.Serving, options.SecurePort, logs.CreateLogger("Scheduler")) with
        {
            ResourceMetrics = PodResourceMetrics.Of(informers.For<Pod, PodInfo>(PodInfo.Of).Lister.List),
        };
        return await HealthServer.StartAsync(port, checks, metrics, logs, cancellationToken);
    }
}
