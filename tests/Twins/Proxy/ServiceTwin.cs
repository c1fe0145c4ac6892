using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Inputs;

namespace MiniKube.Twins.Tests.Proxy;

/// <summary>Gives seeded Services to our proxy and to kube-proxy, and changes their endpoints in rounds. New connections must end at the
/// same endpoints with the same sender, and open ones must have the same fate.</summary>
internal sealed class ServiceTwin(LabObjects objects, NodeLab ours, NodeLab original, Draw draw)
{
    private const string NewConnections = "new connections";
    private const int Services = 30, FirstProbes = 3, FurtherProbes = 40;

    /// <summary>Our proxy deletes UDP flows beside its writes.</summary>
    private static readonly TimeSpan FlowCleanup = TimeSpan.FromSeconds(2);

    private static readonly string[] Sources = [NodeLab.LocalPods[0], NodeLab.Node, NodeLab.Client, NodeLab.RemotePods[^1]];

    private readonly Dictionary<Route, (string Service, string Spec)> _routes = [];
    private readonly Dictionary<string, string> _endpoints = new(StringComparer.Ordinal);

    /// <summary>The Services without an endpoint that serves.</summary>
    private readonly HashSet<string> _unserved = new(StringComparer.Ordinal);

    public int Compared { get; private set; }

    public List<string> Differences { get; } = [];

    public async Task CreateAsync()
    {
        for (var i = 1; i <= Services; i++) await CreateServiceAsync(i);
        await ChangeAsync(share: 1);
    }

    /// <summary>Opens connections, lets something happen, and compares.</summary>
    public async Task RoundAsync(Func<Task> happen)
    {
        var routes = _routes.Keys.SelectMany(route => Enumerable.Repeat(route, FirstProbes)).ToList();
        var open = await Task.WhenAll(ours.ConnectAsync(routes), original.ConnectAsync(routes));
        var before = open.SelectMany(all => all).Where(c => c.IsAnswered).ToDictionary(c => c, c => c.LastAnswer);
        await happen();
        await objects.SettleAsync(ours, original);
        await Task.Delay(FlowCleanup);
        await NodeLab.AskAsync(before.Keys);
        CompareFates(FatesOf(open[0], before), FatesOf(open[1], before));
        foreach (var connection in open.SelectMany(all => all)) connection.Dispose();
        await CompareNewConnectionsAsync();
    }

    /// <param name="share">That of the Services which get other endpoints.</param>
    public async Task ChangeAsync(double share)
    {
        foreach (var service in _routes.Values.Select(route => route.Service).Distinct().Where(_ => draw.Chance(share)))
        {
            var endpoints = Endpoints();
            var slice = Draw.Json(new { endpoints });
            _endpoints[service] = slice.ToJsonString();
            if (slice["endpoints"]!.AsArray().All(endpoint => (bool?)endpoint!["conditions"]!["serving"] == false)) _unserved.Add(service);
            else _unserved.Remove(service);
            await objects.SetEndpointsAsync(service, endpoints);
        }

        await objects.SettleAsync(ours, original);
    }

    /// <summary>By the route and the endpoint that a connection had. Whether a flow moves does not depend on where it goes.</summary>
    private static Dictionary<(Route, string), string> FatesOf(List<Connection> connections, Dictionary<Connection, string> before) =>
        connections.Where(before.ContainsKey).GroupBy(c => (c.Route, before[c].Split(' ')[0])).ToDictionary(same => same.Key, same =>
            string.Join(", ", same.Select(c => c.LastAnswer == before[c] ? "kept" : c.IsAnswered ? "moved" : c.LastAnswer).Distinct()));

    /// <summary>The name of a difference for a UDP Service in which no endpoint serves; null if it has none.</summary>
    private static string? CauseWithoutEndpoints(Route route, string own, string theirs)
    {
        if (theirs == "kept") return "flows-without-endpoints";

        var staysOnNode = route is { Source: NodeLab.Node, Address: NodeLab.Node };
        var isRefused = theirs.EndsWith(Connection.Refused, StringComparison.Ordinal);
        return staysOnNode && isRefused && own == Connection.Silent ? "refusal-on-the-node" : null;
    }

    private void CompareFates(Dictionary<(Route Route, string Endpoint), string> own, Dictionary<(Route, string), string> theirs)
    {
        foreach (var key in own.Keys.Where(theirs.ContainsKey))
            Compare(key.Route, $"an open connection to {key.Endpoint}", own[key], theirs[key]);
    }

    private async Task CompareNewConnectionsAsync()
    {
        var first = await Task.WhenAll(ours.ProbeAsync(_routes.Keys, FirstProbes), original.ProbeAsync(_routes.Keys, FirstProbes));

        // A few connections may not have reached all endpoints.
        var unclear = _routes.Keys.Where(route => Shown(route, first[0]) != Shown(route, first[1])).ToList();
        var second = await Task.WhenAll(ours.ProbeAsync(unclear, FurtherProbes), original.ProbeAsync(unclear, FurtherProbes));
        foreach (var route in _routes.Keys)
        {
            var results = unclear.Contains(route) ? second : first;
            Compare(route, NewConnections, Shown(route, results[0]), Shown(route, results[1]));
        }
    }

    /// <summary>With session affinity, each proxy keeps the endpoint that it has drawn.</summary>
    private string Shown(Route route, Dictionary<Route, string> outcomes) =>
        _routes[route].Spec.Contains("ClientIP", StringComparison.Ordinal) && outcomes[route].Split(" sees ") is [_, _]
            ? "one endpoint"
            : outcomes[route];

    private void Compare(Route route, string what, string own, string theirs)
    {
        Compared++;
        var (service, spec) = _routes[route];
        if (own == theirs) return;

        // The other node and its pods share one namespace, so their answers to each other do not return through the proxy.
        var mayBypass = route.Source == NodeLab.RemotePods[^1] && _endpoints[service].Contains("\"n2\"", StringComparison.Ordinal);
        var isDrawn = what != NewConnections || spec.Contains("ClientIP", StringComparison.Ordinal);
        if (mayBypass && isDrawn && (own + theirs).Contains("silent", StringComparison.Ordinal)) return;

        var cause = route.IsUdp && _unserved.Contains(service) ? CauseWithoutEndpoints(route, own, theirs) : null;
        if (cause is not null && KnownDifference.IsListed("proxy", cause)) return;


        Differences.Add($"{route}, {what}\n  kube-proxy: {theirs}\n  MiniKube:   {own}\n  {spec}\n  {_endpoints[service]}");
    }

    private async Task CreateServiceAsync(int number)
    {
        var type = draw.Of("ClusterIP", "NodePort", "LoadBalancer", "LoadBalancer");
        var external = draw.Chance(0.3) ? $"203.0.113.{number}" : null;
        var balancer = type == "LoadBalancer" ? draw.Of($"198.51.100.{number}", NodeLab.Node) : null;
        var range = draw.Of("192.0.2.9/32", "192.0.2.0/24", "10.244.0.0/16", "172.16.0.0/12", "0.0.0.0/0");
        var wanted = Draw.Json(new
        {
            type,
            internalTrafficPolicy = draw.Of("Cluster", "Cluster", "Local"),
            externalIPs = external is null ? null : new[] { external },
            externalTrafficPolicy = type != "ClusterIP" || external is not null ? draw.Of("Cluster", "Local") : null,
            sessionAffinity = draw.Chance(0.15) ? "ClientIP" : null,
            loadBalancerSourceRanges = balancer is not null && draw.Chance(0.4) ? new[] { range } : null,
        });
        var ingress = new[] { new { ip = balancer, ipMode = draw.Of("VIP", "VIP", "VIP", "Proxy") } };
        var status = balancer is null ? null : new { loadBalancer = new { ingress } };
        var isUdp = draw.Chance(0.5);
        var (name, spec) = await objects.CreateServiceAsync(wanted, isUdp, status);
        var port = spec["ports"]![0]!;
        var entrances = new[] { (string?)spec["clusterIP"], external, balancer }.OfType<string>().Select(ip => (ip, (int)port["port"]!));
        if (port["nodePort"] is { } nodePort) entrances = entrances.Append((NodeLab.Node, (int)nodePort));
        foreach (var (source, (address, to)) in Sources.SelectMany(_ => entrances, (source, entrance) => (source, entrance)))
            _routes[new Route(source, isUdp, address, to)] = (name, Draw.Json(new { wanted, status }).ToJsonString());
    }

    private object[] Endpoints()
    {
        var hints = draw.Of("none", "none", "zone", "node", "some");
        string[] addresses = [.. NodeLab.LocalPods[..2], .. NodeLab.RemotePods[..2], NodeLab.Node, NodeLab.OtherNode];
        return [.. draw.Sample(draw.Of(0, 1, 2, 2, 3, 3), addresses).Select(address =>
        {
            var node = LabObjects.NodeOf(address);
            var near = new { forZones = Named("zone-" + node), forNodes = hints == "node" ? Named(node) : null };
            return LabObjects.Endpoint(address, Conditions(), hints == "none" || (hints == "some" && draw.Chance(0.4)) ? null : near);
        })];

        static object[] Named(string name) => [new { name }];
    }

    private object Conditions() => draw.Of<object>(
        new { ready = true }, new { ready = true }, new { }, new { ready = false, serving = false },
        new { ready = false, serving = true, terminating = true }, new { ready = false, serving = false, terminating = true });
}
