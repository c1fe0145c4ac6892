using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Features;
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
using MiniKube.Node.Proxy.Repairs;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>The proxy as a process: client, informers, health and metrics ports around <see cref="ProxyLoop"/>.</summary>
internal static class ProxyProcess
{
    public static async Task RunAsync(ProxyOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        options.Gates.Check(GateReader.Proxy, logs);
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
        using var loop = new ProxyLoop(options, options.NodeName, client.Server, informers, commands, healthChecks,
            new ProxyMetrics(registry), events, TimeProvider.System, log, features);
        await using var guard = new PolicyGuard(options.Families, commands, ProcessCommandRunner.Start, log);
        using var policies = !options.HasPodNetwork ? null
            : new PolicyLoop(options, informers, commands, TimeProvider.System, log, features, events) { Guard = guard };
        if (policies is null) await RemovePoliciesAsync(commands, features, cancellationToken);
        var checks = ChecksOf(loop, policies);
        var connections = new EndpointConnections(options, commands, registry, TimeProvider.System, log);
        await using var health = options.HealthzBindAddress.Length == 0 ? null
            : await HealthServer.StartAsync(At(options.HealthzBindAddress), checks, null, logs, cancellationToken);
        await using var metrics = options.MetricsBindAddress.Length == 0 ? null
            : await HealthServer.StartAsync(At(options.MetricsBindAddress) with
            {
                MetricsClients = [.. options.MetricsClients.Select(IPAddress.Parse)],
                BeforeMetrics = connections.RefreshAsync,
            }, checks, registry, logs, cancellationToken);
        var loops = new LoopGroup().Add("informers", informers.RunAsync).Add("rules", loop.RunAsync).Add("events", events.RunAsync);
        if (policies is not null) loops.Add("policies", policies.RunAsync);
        if (policies is not null && options.MultiTenant)
        {
            IPNetwork[] podNetworks = [.. IpFamily.ParseNetworks(options.ClusterCidr)];
            var pressure = new ConnectionPressure(podNetworks, () => policies.LocalPods, commands, TimeProvider.System, log);
            pressure.Events = events;
            loops.Add("connection tracking", pressure.RunAsync);
        }

        loops.Add("repairs", new NodeRepairs(options, PodAddresses.DefaultFolder, commands, TimeProvider.System, log).RunAsync);
        if (options.ApiAddressFile.Length > 0) loops.Add("API address", stop => HoldApiAddressAsync(options, commands, logs, stop));
        await loops.RunAsync(cancellationToken);
    }

    private static async Task HoldApiAddressAsync(ProxyOptions options, ICommandRunner commands, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        using var address = new ApiAddress(options.ApiAddressFile, ApiAddress.LocalReadiness, commands,
            (family, type, protocol) => new Socket(family, type, protocol), TimeProvider.System, logs.CreateLogger("api-address"));
        await address.RunAsync(cancellationToken);
    }

    private static HealthChecks ChecksOf(ProxyLoop loop, PolicyLoop? policies)
    {
        const HealthEndpoints Both = HealthEndpoints.Readyz | HealthEndpoints.Healthz;
        var checks = new HealthChecks();
        checks.Add("rules", Both, () => loop.Problem ?? loop.AddressProblem);
        checks.Add("node", HealthEndpoints.Healthz, () => loop.NodeProblem);
        checks.Add("routes", Both, () => loop.RouteProblem);
        if (policies is not null) checks.Add("policies", Both, () => policies.Problem);
        return checks;
    }

    private static async Task<ICommandRunner> CommandsAsync(ILogger log, CancellationToken cancellationToken)
    {
        var programs = await IptablesPrograms.ChooseAsync(cancellationToken) ?? IptablesPrograms.Default;
        if (programs != IptablesPrograms.Default) log.IptablesChosen(programs.NameOf("iptables"));
        var commands = new ProcessCommandRunner();
        var version = await commands.RunAsync("sh", ["-c", $"{programs.NameOf("iptables")} --version"], null, cancellationToken);
        return new IptablesCommandRunner(commands, programs)
        {
            UsesNftables = version.Output.Contains("nf_tables", StringComparison.Ordinal),
        };
    }

    internal static async Task CleanUpAsync(ICommandRunner commands, ILogger log, CancellationToken cancellationToken)
    {
        var features = await KernelFeatures.DetectAsync(new ProxyOptions(), commands, NullLogger.Instance, cancellationToken);
        foreach (var family in KernelSettings.Families)
        {
            string[] tables = features.PolicyFamilies.Contains(family) ? ["filter", "nat"] : [];
            await new IptablesSync(new ProcessIptables(commands, family), tables).RemoveAllAsync(cancellationToken);
            await new NftablesSync(commands, NftRules.TableOf(family)).RemoveAsync(cancellationToken);
            var routes = new RouteTable(commands, family, log);
            await routes.ApplyAsync(RoutePlan.Between([], await routes.ListAsync(cancellationToken)), cancellationToken);
        }
        await RemovePoliciesAsync(commands, features, cancellationToken);
        await Tunnel.RemoveAsync(commands, cancellationToken);
        await new LoopbackAddresses(commands).ApplyAsync([], cancellationToken);
        await ApiAddress.On(commands).ApplyAsync([], cancellationToken);
        log.CleanedUp();
    }

    /// <summary>Removes all that a <see cref="PolicyLoop"/> writes.</summary>
    private static async Task RemovePoliciesAsync(ICommandRunner commands, KernelFeatures features, CancellationToken cancellationToken)
    {
        foreach (var family in features.PolicyFamilies)
            await new IptablesSync(new ProcessIptables(commands, family), PolicyLoop.TablesFor(features)).RemoveAllAsync(cancellationToken);
        await new NftablesSync(commands, PodPacketRules.Table).RemoveAsync(cancellationToken);
    }

    private static HealthServerOptions At(string address)
    {
        var endpoint = IPEndPoint.Parse(address);
        return new HealthServerOptions { Address = endpoint.Address.ToString(), Port = endpoint.Port, Tls = false };
    }
}
