using System.Diagnostics;
using System.Net;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>Real connections through the rules of both modes and both address families. All addresses are the node's own.</summary>
public sealed class TrafficTests : IAsyncLifetime
{
    private const int Refused = 7;
    private const int TimedOut = 28;
    private readonly TestNode _node = new();
    private Process? _server;

    public async ValueTask InitializeAsync() => await _node.CreateAsync();

    public async ValueTask DisposeAsync()
    {
        _server?.Kill();
        _server?.Dispose();
        await _node.RemoveAsync();
    }

    [Theory]
    [InlineData(false, "10.96.0.", "/24")]
    [InlineData(true, "10.96.0.", "/24")]
    [InlineData(false, "fd00:96::", "/64")]
    [InlineData(true, "fd00:96::", "/64")]
    public async Task Connections_reach_the_endpoints_or_are_turned_away(bool usesNftables, string prefix, string length)
    {
        var (pod, node, network) = (prefix + "101", prefix + "102", $"{prefix}0{length}");
        await StartServerAsync(pod, node, network);
        var pods = IpFamily.Of(pod) == IpFamily.V4 ? ClusterCidr : "fd00:244::/56";
        await ApplyAsync(new FamilyRules(pods, !usesNftables, _node), prefix, pod); // as a proxy in the other mode has left it
        var rules = new FamilyRules(pods, usesNftables, _node);

        await ApplyAsync(rules, prefix, pod);
        Assert.Equal(0, await ApplyAsync(rules, prefix, pod));
        var outcomes = await Task.WhenAll(
            ConnectAsync(prefix + "10", 80), ConnectAsync(prefix + "11", 80), ConnectAsync(node, 30080), ConnectAsync(prefix + "50", 80),
            ConnectAsync(prefix + "12", 80), ConnectAsync(prefix + "51", 80, "--connect-timeout", "0.5"));
        Assert.Equal([0, 0, 0, 0, Refused, TimedOut], outcomes);
        await _node.RequireAsync("ip", ["address", "add", prefix + "50", "dev", "lo", "nodad"], null, default);
        Assert.Equal(Refused, await ConnectAsync(prefix + "50", 30080)); // a load balancer's address has no node ports
        var everything = await _node.RequireAsync("nft", ["list ruleset"], null, default);
        Assert.Equal((usesNftables, !usesNftables), (everything.Contains("service-ips", StringComparison.Ordinal),
            everything.Contains("KUBE-SERVICES", StringComparison.Ordinal)));

        await ApplyAsync(rules, prefix, node); // where nobody listens
        Assert.Equal((Refused, Refused), (await ConnectAsync(prefix + "10", 80), await ConnectAsync(prefix + "11", 80)));

        Assert.False(await rules.LostRulesAsync(default));
        await _node.RequireAsync("nft", ["flush ruleset"], null, default);
        Assert.True(await rules.LostRulesAsync(default));
        await ApplyAsync(rules, prefix, pod);
        Assert.Equal(0, await ConnectAsync(prefix + "10", 80));
    }

    private async Task StartServerAsync(string pod, string node, string network)
    {
        await _node.RequireAsync("ip", ["-batch", "-"], $"""
            link add one type veth peer name other
            link set one up
            link set other up
            address add {pod} dev one nodad
            address add {node} dev one nodad
            route add {network} dev one
            """, default);
        _server = _node.Start("busybox", "httpd", "-f", "-p", IpFamily.WithPort(pod, 8080));
        Assert.Equal(0, await ConnectAsync(pod, 8080, "--retry", "30", "--retry-connrefused", "--retry-delay", "1"));
    }

    private static Task<int> ApplyAsync(FamilyRules rules, string prefix, string endpoint)
    {
        Service Balanced(string name, int number, string sources) => Service(name, new ServiceSpec
        {
            ClusterIP = prefix + (number - 30),
            Type = "LoadBalancer",
            ExternalTrafficPolicy = "Local",
            HealthCheckNodePort = 30900 + number,
            LoadBalancerSourceRanges = [sources, "fd00::5efe:a00:1/128", "::ffff:0:a00:1/128", "::a00:1/128"],
        }) with
        { Status = new() { LoadBalancer = new() { Ingress = [new() { Ip = prefix + number }] } } };

        var length = rules.Family.Bits - 4;
        Service[] services =
        [
            Service("plain", new() { ClusterIP = prefix + "10", Type = "NodePort", Ports = [Port(80, 30080)] }),
            Service("sticky", new() { ClusterIP = prefix + "11", SessionAffinity = "ClientIP", InternalTrafficPolicy = "Local" }),
            Service("empty", new() { ClusterIP = prefix + "12" }),
            Balanced("open", 50, $"{endpoint}/{length}"),
            Balanced("closed", 51, "fd00:1::/64"),
        ];
        var slices = services.Select(s => s.Metadata!.Name!).Where(name => name != "empty")
            .Select(name => Slice(name, Ready(endpoint)) with { AddressType = rules.Family.Name });
        IPNetwork[] answered = [new(IPAddress.Parse(prefix + "50"), rules.Family.Bits)];
        return rules.ApplyAsync(new ServiceTable(rules.Family, "node-1").Build(services, slices), answered, 40000,
            set => PodNetworkRules.AddTo(set, [rules.ClusterCidr], rules.ClusterCidr), default);
    }

    /// <returns>The exit code of curl.</returns>
    private async Task<int> ConnectAsync(string address, int port, params string[] options) =>
        (await _node.RunAsync("curl", ["-s", "--noproxy", "*", "-m", "60", .. options, $"http://{IpFamily.WithPort(address, port)}/"], null,
            default)).ExitCode;
}
