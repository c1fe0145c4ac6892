using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Protections;

namespace MiniKube.Node.Proxy;

/// <summary>The proxy as a process: client, informers, health and metrics ports around <see cref="ProxyLoop"/>.</summary>
internal static class ProxyProcess
{
    public static async Task RunAsync(ProxyOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var log = logs.CreateLogger("proxy");
        var commands = await CommandsAsync(log, cancellationToken);
        if (options.Cleanup)
        {
            await CleanUpAsync(commands, log, cancellationToken);
            return;
        }
        log.Starting(options.NodeName, options.ClusterCidr, options.ProxyMode);
        var features = await KernelFeatures.DetectAsync(options, commands, log, cancellationToken);
        var registry = new MetricRegistry();
        await using var client = KubeClient.FromKubeConfig(options.Kubeconfig,
            new KubeClientOptions { UserAgent = "kube-proxy", LoggerFactory = logs });
        var informers = new InformerFactory(client, logs, TimeProvider.System);
        await using var healthChecks = new HealthCheckPorts(TimeProvider.System);
        await healthChecks.StartAsync(options.Families.Count > 1, logs, cancellationToken);
        var events = new EventRecorder(client, "kube-proxy", options.NodeName, TimeProvider.System, log);
        var loop = new ProxyLoop(options, options.NodeName, client.Server, informers, commands, healthChecks, new ProxyMetrics(registry),
            events, TimeProvider.System, log, features);
        using var policies = new PolicyLoop(options, informers, commands, TimeProvider.System, log, features);
        var pressure = new ConnectionPressure([.. IpFamily.ParseNetworks(options.ClusterCidr)], () => policies.LocalPods, commands,
            TimeProvider.System, log);
        var checks = new HealthChecks();
        checks.Add("rules", HealthEndpoints.Readyz | HealthEndpoints.Healthz, () => loop.Problem);
        checks.Add("policies", HealthEndpoints.Readyz | HealthEndpoints.Healthz, () => policies.Problem);
        var connections = new EndpointConnections(options, commands, registry, TimeProvider.System, log);
        await using var health = options.HealthzBindAddress.Length == 0 ? null
            : await HealthServer.StartAsync(At(options.HealthzBindAddress), checks, null, logs, cancellationToken);
        await using var metrics = options.MetricsBindAddress.Length == 0 ? null
            : await HealthServer.StartAsync(At(options.MetricsBindAddress) with
            {
                MetricsClients = [.. options.MetricsClients.Select(IPAddress.Parse)],
                BeforeMetrics = connections.RefreshAsync,
            }, checks, registry, logs, cancellationToken);
        await new LoopGroup().Add("informers", informers.RunAsync).Add("rules", loop.RunAsync).Add("policies", policies.RunAsync)
            .Add("events", events.RunAsync).Add("connection tracking", pressure.RunAsync).RunAsync(cancellationToken);
    }

    private static async Task<ICommandRunner> CommandsAsync(ILogger log, CancellationToken cancellationToken)
    {
        var programs = await IptablesPrograms.ChooseAsync(cancellationToken) ?? IptablesPrograms.Default;
        if (programs != IptablesPrograms.Default) log.IptablesChosen(programs.NameOf("iptables"));
        return new IptablesCommandRunner(new ProcessCommandRunner(), programs);
    }

    private static async Task CleanUpAsync(ICommandRunner commands, ILogger log, CancellationToken cancellationToken)
    {
        var features = await KernelFeatures.DetectAsync(new ProxyOptions(), commands, NullLogger.Instance, cancellationToken);
        foreach (var family in KernelSettings.Families)
        {
            string[] tables = features.PolicyFamilies.Contains(family) ? ["filter", "nat", .. PolicyLoop.TablesFor(features)] : [];
            await new IptablesSync(new ProcessIptables(commands, family), tables).RemoveAllAsync(cancellationToken);
            await new NftablesSync(commands, NftRules.TableOf(family)).RemoveAsync(cancellationToken);
            var routes = new RouteTable(commands, family, log);
            await routes.ApplyAsync(RoutePlan.Between([], await routes.ListAsync(cancellationToken)), cancellationToken);
        }
        await new NftablesSync(commands, PodPacketRules.Table).RemoveAsync(cancellationToken);
        await new LoopbackAddresses(commands).ApplyAsync([], cancellationToken);
        log.CleanedUp();
    }

    private static HealthServerOptions At(string address)
    {
        var endpoint = IPEndPoint.Parse(address);
        return new HealthServerOptions { Address = endpoint.Address.ToString(), Port = endpoint.Port, Tls = false };
    }
}
