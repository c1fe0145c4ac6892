using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.Conntrack;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>Which UDP flows the kernel forgets.</summary>
public sealed class StaleFlowsTests
{
    private const string Serves = "10.244.1.2", Ends = "10.244.1.3", Ended = "10.244.1.4";

    private static readonly Service Dns = Balancer("dns", "192.0.2.7", new() { Ports = [Port(53, 30053, "UDP")] });

    private static readonly IReadOnlyList<ServicePortState> Current =
        Ports([Dns], Slice("dns", "UDP", Ready(Serves), Terminating(Ends, serving: true), Terminating(Ended, serving: false)));

    private static readonly int Target = Current[0].Endpoints[0].Port;

    [Theory]
    [InlineData("10.96.0.10", 53)]
    [InlineData("192.0.2.7", 53)]
    [InlineData("192.0.2.1", 30053)]
    public void An_endpoint_keeps_its_flows_while_it_serves(string address, int port) => Assert.Equal(
        [$"--dst-nat --reply-src {Ended}"],
        Deletions(Current, [], new(address, port, Serves, Target), new(address, port, Ends, Target), new(address, port, Ended, Target)));

    [Fact]
    public void A_pod_that_leaves_one_Service_keeps_the_flows_of_another() => Assert.Equal(
        [$"--orig-dst 10.96.0.10 --orig-port-dst 53 --reply-src {Ended} --reply-port-src {Target}"],
        Deletions(Current, [], new("10.96.0.10", 53, Ended, Target), new("10.96.0.11", 53, Ended, Target)));

    [Fact]
    public void A_flow_that_began_before_the_rules_is_deleted_but_not_one_to_another_port_of_the_address() => Assert.Equal(
        ["--orig-dst 192.0.2.7 --orig-port-dst 53 --reply-src 192.0.2.7 --reply-port-src 53"],
        Deletions(Current, [], new("192.0.2.7", 53, "192.0.2.7", 53), new("192.0.2.7", 2456, "192.0.2.7", 2456)));

    [Fact]
    public void A_deleted_Service_loses_only_the_flows_that_it_has_translated() => Assert.Equal(
        [$"--dst-nat --reply-src {Serves}"],
        Deletions([], Current, new("192.0.2.7", 53, Serves, Target), new("198.51.100.1", 30053, "198.51.100.1", 30053)));

    [Fact]
    public void The_flows_to_thousands_of_ports_of_a_pod_take_one_deletion()
    {
        var games = Service("games", new() { Ports = [.. Enumerable.Range(1, 5000).Select(p => Port(p, 0, "UDP", $"p{p}"))] });

        Assert.Single(Deletions(Ports([games]), [], [.. Enumerable.Range(1, 5000).Select(p => new UdpPath("10.96.0.10", p, Ended, p))]));
    }

    private static IEnumerable<string> Deletions(
        IReadOnlyList<ServicePortState> ports, IReadOnlyList<ServicePortState> former, params UdpPath[] paths) =>
        StaleFlows.Deletions(paths, ports, former, IpFamily.V4).Select(arguments => string.Join(' ', arguments[5..]));
}
