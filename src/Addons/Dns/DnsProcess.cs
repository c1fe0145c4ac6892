using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Custom;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Logging;
using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Serving;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Addons.Dns;

/// <summary>The DNS server as a process.</summary>
internal static class DnsProcess
{
    public static async Task RunAsync(DnsOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var log = logs.CreateLogger("dns");
        await using var client = Connect(options, new KubeClientOptions { UserAgent = "mk-dns", LoggerFactory = logs });
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var watcher = new ClusterWatcher(options.ClusterDomain.Trim('.').ToLowerInvariant(), memory, log);
        var events = new EventRecorder(client, "mk-dns", null, TimeProvider.System, log);
        var custom = new CustomWatcher(client, watcher.Records.Domain, events, TimeProvider.System, log);

        var registry = new MetricRegistry();
        var metrics = new DnsMetrics(registry, options.Port);
        var servers = ResolverFile.NameServers(await File.ReadAllTextAsync(options.ResolvConf, cancellationToken));
        using var forwarder = new Forwarder(servers, new NameServerClient(), TimeProvider.System, log);
        metrics.Observe(forwarder);

        var nodes = new InformerFactory(client, logs, TimeProvider.System);
        var handler = new QueryHandler(() => watcher.HasSynced ? watcher.Records : null, forwarder, metrics, TimeProvider.System)
        { Settings = () => custom.Settings, Nodes = NodeNames.Watch(nodes), Log = log, MultiTenant = options.MultiTenant };
        var address = new IPEndPoint(IPAddress.Parse(options.BindAddress), options.Port);
        using var udp = new UdpServer(handler, TimeProvider.System, log);
        using var tcp = new TcpServer(udp.Bind(address), handler, log);
        tcp.Bind();
        log.Serving(watcher.Records.Domain, address.ToString(), ResolverFile.Describe(servers));

        var checks = new HealthChecks();
        checks.Add("sync", HealthEndpoints.Readyz, () => watcher.HasSynced ? null : "Services are not synced yet");
        checks.Add("settings", HealthEndpoints.Readyz, () => custom.IsReady ? null : "the ConfigMap coredns-custom has not been read yet");
        await using var health = await ServeAsync(options.HealthPort, null);
        await using var metricsServer = await ServeAsync(options.MetricsPort, registry);
        await new LoopGroup()
            .Add("watcher", token => watcher.RunAsync(client, TimeProvider.System, token))
            .Add("custom settings", token => custom.RunAsync(new(client, logs, TimeProvider.System), token))
            .Add("nodes", nodes.RunAsync)
            .Add("events", events.RunAsync)
            .Add("DNS over UDP", udp.RunAsync)
            .Add("DNS over TCP", tcp.RunAsync)
            .Add("name servers", token =>
                FollowNameServersAsync(watcher, new(options.ResolvConf, forwarder, TimeProvider.System, log), servers, log, token))
            .RunAsync(cancellationToken);

        Task<HealthServer> ServeAsync(int port, MetricRegistry? served) => HealthServer.StartAsync(
            new HealthServerOptions { Address = options.BindAddress, Port = port, Tls = false }, checks, served, logs, cancellationToken);
    }

    private static KubeClient Connect(DnsOptions options, KubeClientOptions settings) =>
        options.Kubeconfig.Length > 0 ? KubeClient.FromKubeConfig(options.Kubeconfig, settings) : KubeClient.InCluster(settings);

    private static async Task FollowNameServersAsync(ClusterWatcher watcher, ResolverWatch file, IReadOnlyList<IPEndPoint> servers,
        ILogger log, CancellationToken cancellationToken)
    {
        await watcher.WaitForSyncAsync(cancellationToken);
        log.Synced(watcher.Records.Count);
        await file.RunAsync(servers, cancellationToken);
    }
}
