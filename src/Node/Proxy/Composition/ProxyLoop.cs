using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Tracing;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Conntrack;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>Turns changes of Services, EndpointSlices and Nodes into writes of rules and routes. Many changes in a short time
/// cost one write. When it ends, rules and routes stay, so that traffic goes on.</summary>
public sealed class ProxyLoop : IDisposable
{
    private const string Proxied = "!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name";

    private const string Rules = "rules";
    private const string Routes = "routes";
    private const string Check = "check";
    private const string Loss = "loss";
    private static readonly TimeSpan RouteRetry = TimeSpan.FromSeconds(3);
    private readonly ProxyOptions _options;
    private readonly string _nodeName;
    private readonly Uri _server;
    private readonly KernelFeatures _features;
    private readonly IReadOnlyList<FamilyRules> _families;
    private readonly LoopbackAddresses _addresses;
    private readonly AddressAnnouncer _announcer;
    private readonly Dictionary<IpFamily, UdpFlowCleanup> _flows;
    private readonly RefusedServices _refused;
    private readonly ApiConnections? _apiConnections;
    private readonly IReadOnlyList<IPNetwork> _loadBalancers;
    private readonly PodRoutes _routes;
    private readonly AddressFailover? _failover;
    private readonly HealthCheckPorts _healthChecks;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly ProxyMetrics _metrics;
    private readonly SharedInformer<Service> _services;
    private readonly SharedInformer<EndpointSlice> _slices;
    private readonly SharedInformer<KubeNode> _nodes;
    private readonly WorkQueue<string> _queue;
    private readonly RuleChecks _checks;
    private readonly Dictionary<IpFamily, ServiceTable> _tables = [];
    private volatile string? _problem = "rules were not written yet";
    private DateTimeOffset _lastRules = DateTimeOffset.MinValue;

    /// <param name="server">The API server that this proxy uses.</param>
    public ProxyLoop(ProxyOptions options, string nodeName, Uri server, InformerFactory informers, ICommandRunner commands,
        HealthCheckPorts healthChecks, ProxyMetrics metrics, IEventRecorder events, TimeProvider time, ILogger log,
        KernelFeatures? features = null, OpenSocket? open = null)
    {
        (_healthChecks, _server, _features) = (healthChecks, server, features ?? new());
        (_options, _nodeName, _metrics, _time, _log) = (options, nodeName, metrics, time, log);
        open ??= (family, type, protocol) => new Socket(family, type, protocol);
        _routes = new PodRoutes(options, nodeName, commands, open, log);
        if (options.SharesMachine && options.LoadBalancerCidrs.Count > 0) _failover = new AddressFailover(commands, open, time, log);
        _families = [.. IpFamily.ParseNetworks(options.ClusterCidr)
            .Select(n => new FamilyRules($"{n}", options.UsesNftables, commands, options.ServesServices)
            {
                Batches = options.MultiTenant ? new() : null,
            })];
        _addresses = new LoopbackAddresses(commands);
        _announcer = new AddressAnnouncer(nodeName, log);
        _flows = _families.ToDictionary(rules => rules.Family, rules => new UdpFlowCleanup(rules.Family, commands, time, log));
        _refused = new RefusedServices(options.NamespaceSizeLimit, events, log);
        if (options is { MultiTenant: true, HasPodNetwork: true } && _features.HasConnectionLimits)
            _apiConnections = new ApiConnections(nodeName, commands, events);
        _loadBalancers = [.. options.LoadBalancerCidrs.Select(IPNetwork.Parse)];
        _queue = new WorkQueue<string>(time, new RetryBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30))) { Name = "proxy" };
        _checks = new RuleChecks(_families, () => _queue.Add(Loss), time, log);
        _services = informers.For<Service>(labelSelector: Proxied);
        _slices = informers.For<EndpointSlice>(labelSelector: Proxied);
        _nodes = informers.For<KubeNode>();
        _services.AddHandler(_ => _queue.Add(Rules), (_, _) => _queue.Add(Rules), _ => _queue.Add(Rules));
        metrics.Watch(_slices, time);
        _slices.AddHandler(_ => _queue.Add(Rules), (_, _) => _queue.Add(Rules), _ => _queue.Add(Rules));
        _nodes.AddHandler(NodeChanged, (old, now) => { if (Differs(old, now)) NodeChanged(now); }, NodeChanged);
    }

    /// <summary>The reason why the rules are out of date, or null if the last sync succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>The reason why the pods of a node cannot be reached, or null.</summary>
    public string? RouteProblem => _routes.Problem;

    /// <summary>The reason why the node cannot answer for load balancer addresses, or null.</summary>
    public string? AddressProblem => _failover?.Problem;

    /// <summary>The reason why load balancers should send no new connections to this node, or null.</summary>
    public string? NodeProblem => _nodes.Lister.Get(null, _nodeName)?.IsBeingRemoved == true ? "the node is being removed" : null;

    /// <summary>
    /// Runs until cancelled. The first write waits for complete caches, so that a restarted proxy never removes rules it merely does not
    /// know of yet.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var problem in KernelSettings.Apply(_options)) _log.SettingRefused(problem);
        await Task.WhenAll(_services.WaitForSyncAsync(cancellationToken), _slices.WaitForSyncAsync(cancellationToken),
            _nodes.WaitForSyncAsync(cancellationToken));
        _queue.Add(Routes);
        _queue.Add(Rules);
        _queue.AddAfter(Check, _options.IptablesSyncPeriod);
        var loops = new LoopGroup(_time).Add("flows", stop => Task.WhenAll(_flows.Values.Select(flows => flows.RunAsync(stop))))
            .Add("checks", _checks.RunAsync)
            .Add("writes", stop => ReconcileLoop.RunAsync(_queue, 1, ReconcileAsync, _log, stop));
        if (_failover is not null) loops.Add("load balancer addresses", _failover.RunAsync);
        await loops.RunAsync(cancellationToken);
    }

    public void Dispose() => _failover?.Dispose();

    /// <summary>The tunnel and its rules depend on all nodes. The rules come first, because they say who may use it.</summary>
    private void NodeChanged(KubeNode node)
    {
        if (_options.UsesTunnel || node.Name == _nodeName) _queue.Add(Rules);
        if (_options.UsesTunnel || node.Name != _nodeName) _queue.Add(Routes);
    }

    private static bool Differs(KubeNode old, KubeNode now) =>
        old.IsBeingDeleted != now.IsBeingDeleted || ZoneOf(old) != ZoneOf(now) || TunnelEnd.Of(old) != TunnelEnd.Of(now) ||
        !old.PodCidrs.SequenceEqual(now.PodCidrs) || !old.InternalIPs.SequenceEqual(now.InternalIPs)
        || !old.ExternalIPs.SequenceEqual(now.ExternalIPs);

    private static string? ZoneOf(KubeNode? node) => node?.Labels.GetValueOrDefault(WellKnownLabels.Zone);

    private Task ReconcileAsync(string what, CancellationToken cancellationToken) => what switch
    {
        Rules => SyncRulesAsync(cancellationToken),
        Routes => SyncRoutesAsync(cancellationToken),
        Loss => ConfirmLossAsync(cancellationToken),
        _ => CheckAsync(cancellationToken),
    };

    internal async Task SyncRulesAsync(CancellationToken cancellationToken)
    {
        var wait = _lastRules + _options.IptablesMinSyncPeriod - _time.GetSteadyNow();
        if (wait > TimeSpan.Zero) await Task.Delay(wait, _time, cancellationToken);
        _lastRules = _time.GetSteadyNow();
        var started = _time.GetTimestamp();
        // The write also covers the changes that arrived during the wait.
        using var step = TraceStep.Current?.Begin("kernel rules",
            $"Writes the rules of Services into the kernel with {_options.ProxyMode}.", StepKind.Relay, _queue.TakeCauses(Rules));
        _healthChecks.SyncStarted();
        var writing = Task.WhenAll(_families.Select(rules => WriteAsync(rules, cancellationToken)));
        await ((Task)writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a family that fails must not hold up the rest
        var ports = _families.SelectMany(f => f.Written).ToList();
        if (_options.ServesServices) _refused.Report([.. _tables.Values.SelectMany(t => t.TooLarge)]);
        try
        {
            _healthChecks.Apply(LocalEndpoints.Of(ports));
            await AnswerAsync(ports, cancellationToken);
            var (changed, took) = ((await writing).Sum(), _time.GetElapsedTime(started));
            _problem = null;
            _healthChecks.SyncSucceeded();
            _metrics.RulesSynced(took, ports.Count, _families.Sum(f => f.HeldChains));
            if (changed > 0) step?.Keep();
            if (changed > 0) _log.RulesSynced(changed, ports.Count, took.TotalMilliseconds);
        }
        catch (CommandException e)
        {
            _problem = "cannot write the rules of Services: " + e.Summary;
            step?.Fail(_problem);
            _metrics.RulesFailed();
            throw;
        }
    }

    private async Task AnswerAsync(List<ServicePortState> ports, CancellationToken cancellationToken)
    {
        if (_failover is not null)
        {
            _failover.Offer(AnsweredAddresses.Offered(ports, _loadBalancers));
            return;
        }
        var answered = AnsweredAddresses.Of(ports, _loadBalancers);
        await _addresses.ApplyAsync(answered, cancellationToken);
        _announcer.Announce(ports, answered);
    }

    /// <returns>The number of chains that have changed.</returns>
    private async Task<int> WriteAsync(FamilyRules rules, CancellationToken cancellationToken)
    {
        var (family, self) = (rules.Family, _nodes.Lister.Get(null, _nodeName));
        var nodeIP = family.First(self?.InternalIPs ?? []);
        var externalIP = family.First(self?.ExternalIPs ?? []);
        rules.NodePortNetworks = NodePortAddresses.Of(_options.NodePortAddresses, family, nodeIP);
        if (!_tables.TryGetValue(family, out var table)
            || (table.Zone, table.NodeIP, table.ExternalIP) != (ZoneOf(self), nodeIP, externalIP))
        {
            _tables[family] = table = new ServiceTable(family, _nodeName, ZoneOf(self), _options.NamespaceSizeLimit)
            {
                NodeIP = nodeIP,
                ExternalIP = externalIP,
                HasSessionAffinity = _features.HasSessionAffinity,
            };
        }
        var ports = table.Build(_services.Lister.List(), _slices.Lister.List());
        var podCidrs = RoutePlan.PodCidrs(self, family);
        var before = rules.Written;
        var changed = await rules.ApplyAsync(ports, _loadBalancers, _healthChecks.Port, set => AddPodNetwork(set, podCidrs, rules),
            cancellationToken);
        if (!_options.ServesServices) return changed;
        _flows[family].Update(rules.Written);
        TraceStep.Current?.Note(RuleChanges.Between(before, rules.Written, _options.UsesNftables));
        if (rules.IsBehind) _queue.Add(Rules);
        return changed;
    }

    private void AddPodNetwork(RuleSet set, IReadOnlyList<string> podCidrs, FamilyRules rules)
    {
        if (!_options.HasPodNetwork)
        {
            PodNetworkRules.AddLoopbackFirewall(set);
            return;
        }
        if (rules.Family == IpFamily.V4) _apiConnections?.AddTo(set, podCidrs, ApiServers(), _options.SharesMachine);
        PodNetworkRules.AddTo(set, podCidrs, rules.ClusterCidr);
        _routes.AddRules(set, _nodes.Lister.List(), rules.ClusterCidr);
    }

    /// <summary>The API has IPv4 addresses only.</summary>
    private IEnumerable<IPEndPoint> ApiServers()
    {
        var published = _slices.Lister.Get("default", "kubernetes");
        return (published?.Endpoints ?? []).SelectMany(e => e.Addresses)
            .SelectMany(a => (published?.Ports ?? []).Select(p => (Address: a, Port: p.Port ?? 0)))
            .Append((Address: _server.Host, _server.Port))
            .Concat(_options.ApiServers.Select(IPEndPoint.Parse).Select(s => (Address: s.Address.ToString(), s.Port)))
            .Where(s => s.Port > 0 && IpFamily.V4.Normalize(s.Address) is not null)
            .Distinct().Order()
            .Select(s => new IPEndPoint(IPAddress.Parse(s.Address), s.Port));
    }

    private async Task SyncRoutesAsync(CancellationToken cancellationToken)
    {
        await _routes.SyncAsync(_nodes.Lister.List(), cancellationToken);
        if (_routes.Problem is not null) _queue.AddAfter(Routes, RouteRetry);
    }

    private async Task ConfirmLossAsync(CancellationToken cancellationToken)
    {
        if (await _checks.ConfirmLossAsync(cancellationToken)) _queue.Add(Rules);
    }

    /// <summary>Somebody may flush tables, routes or addresses behind our back (a firewall's reload): look for it now and then.</summary>
    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        _queue.AddAfter(Check, _options.IptablesSyncPeriod);
        _queue.Add(Routes);
        _checks.Request();
        await _addresses.RestoreAsync(cancellationToken);
        if (_apiConnections is not null) await _apiConnections.ReportAsync(cancellationToken);
    }
}
