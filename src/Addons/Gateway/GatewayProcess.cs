using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Planning;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Addons.Gateway.Serving;
using MiniKube.Addons.Gateway.Watching;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.LeaderElection;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Gateways;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Gateway;

/// <summary>The add-on as a process. Every process serves all routes, and the one that holds the Lease writes the statuses.</summary>
internal sealed class GatewayProcess : IAsyncDisposable
{
    private readonly ClusterWatcher _watcher;
    private readonly BackendClients _clients = new();
    private readonly SettingsWatcher _settings;
    private readonly RequestRecorder _recorder;
    private readonly EventRecorder _events;
    private readonly StatusWriter _statuses;
    private readonly LeaderElector _elector;
    private volatile bool _isReady;

    /// <param name="addressOf">Where to listen for a port.</param>
    public GatewayProcess(KubeClient client, Func<int, IPEndPoint> addressOf, ILoggerFactory logs)
    {
        var (time, log) = (TimeProvider.System, logs.CreateLogger("gateway"));
        _watcher = new ClusterWatcher(client, time, logs);
        _events = new EventRecorder(client, GatewayDemand.AddonName, null, time, log);
        _settings = new SettingsWatcher(client, _events, time, log);
        _recorder = new RequestRecorder(Metrics, time, logs.CreateLogger("access"));
        var handler = new RequestHandler(new BackendForwarder(_watcher.Endpoints, _clients, time, log), new LoginCheck(_clients, log),
            new MirrorSender(_watcher.Endpoints, _clients), _recorder, () => _settings.Current);
        Servers = new PortServers(addressOf, handler, _watcher.Endpoints, log);
        _statuses = new StatusWriter(client, _events, time, log);
        _elector = new LeaderElector(client, new LeaderElectionOptions
        {
            Namespace = GatewayDemand.AddonNamespace,
            Name = GatewayDemand.AddonName,
            Identity = $"{Environment.MachineName}_{Guid.NewGuid()}",
            ReleaseOnCancel = true,
        }, time, log);
    }

    public PortServers Servers { get; }

    public MetricRegistry Metrics { get; } = new();

    /// <summary>Whether the ports are open, with the routes and certificates that existed at the start.</summary>
    public bool IsReady => _isReady;

    public static async Task RunAsync(GatewayOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(options.BindAddress, out var address))
            throw new FlagException($"--bind-address: \"{options.BindAddress}\" is not an IP address");
        if (address.Equals(IPAddress.Any) && Socket.OSSupportsIPv6) address = IPAddress.IPv6Any;
        var settings = new KubeClientOptions { UserAgent = GatewayDemand.AddonName, LoggerFactory = logs, Qps = 50 }.WithQuickPings();
        await using var client = options.Kubeconfig.Length > 0
            ? KubeClient.FromKubeConfig(options.Kubeconfig, settings)
            : KubeClient.InCluster(settings);
        await using var process = new GatewayProcess(client, port => new IPEndPoint(address, port), logs);
        var checks = new HealthChecks();
        checks.Add("sync", HealthEndpoints.Readyz, () => process.IsReady ? null : "routes are not synced yet");
        await using var health = await HealthServer.StartAsync(
            new HealthServerOptions { Address = options.BindAddress, Port = options.HealthPort, Tls = false }, checks, process.Metrics,
            logs, cancellationToken);
        await process.RunAsync(cancellationToken);
    }

    public Task RunAsync(CancellationToken cancellationToken) => new LoopGroup()
        .Add("watcher", stop => _watcher.RunAsync(ApplyAsync, stop))
        .Add("settings", _settings.RunAsync)
        .Add("events", _events.RunAsync)
        .Add("statuses", stop => _elector.RunAsync(_statuses.RunAsync, stop))
        .RunAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await Servers.DisposeAsync();
        await _watcher.DisposeAsync();
        _clients.Dispose();
    }

    /// <summary>A status is written only when this process serves what it reports, and clients can reach the add-on.</summary>
    private async Task ApplyAsync(GatewayPlan plan, bool hasAllSecrets, CancellationToken cancellationToken)
    {
        if (!_isReady && !hasAllSecrets) return;
        await _settings.WaitForFirstReadAsync(cancellationToken);
        await Servers.ApplyAsync(plan.Ports, cancellationToken);
        await Servers.ApplyAsync(plan.UdpPorts);
        var routes = plan.Ports.Values.SelectMany(port => port.Routes).ToList();
        _recorder.Keep(routes.SelectMany(route => (RouteSource[])[route.Source, route.Canary?.Source ?? route.Source]));
        _clients.Keep(routes.SelectMany(route => route.Targets).SelectMany(target => target.Verifications));
        _isReady = true;
        if (hasAllSecrets && !_watcher.AwaitsReadyPod) _statuses.Publish(plan);
    }
}
