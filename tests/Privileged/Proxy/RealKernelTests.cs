using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>
/// Against the kernel, in a network namespace that lives as long as one test. Needs root, iptables and iproute2; says so where they are
/// absent.
/// </summary>
public sealed class RealKernelTests : IAsyncLifetime
{
    private readonly TestNode _node = new();

    public async ValueTask InitializeAsync() => await _node.CreateAsync();

    public async ValueTask DisposeAsync() => await _node.RemoveAsync();

    [Fact]
    public async Task ConvergesFromAnyStateAndWritesNothingTwice()
    {
        await _node.RequireAsync("iptables", ["-t", "nat", "-N", "SOMEBODY-ELSE"], null, CancellationToken.None);
        var first = Everything("10.244.1.2", "10.244.2.3", "10.244.3.4");
        var sync = new IptablesSync(new ProcessIptables(_node));
        Assert.NotEqual(0, await sync.ApplyAsync(first, CancellationToken.None));
        Assert.Equal(0, await sync.ApplyAsync(first, CancellationToken.None));

        // A restarted proxy reads back exactly what it would write.
        var restarted = new IptablesSync(new ProcessIptables(_node));
        Assert.Equal(0, await restarted.ApplyAsync(first, CancellationToken.None));

        // One endpoint went: its five chains go, the five that spread over it are rewritten, nothing else is.
        Assert.Equal(10, await restarted.ApplyAsync(Everything("10.244.1.2", "10.244.3.4"), CancellationToken.None));
        var saved = await _node.RequireAsync("iptables-save", ["-t", "nat"], null, CancellationToken.None);
        Assert.DoesNotContain("10.244.2.3", saved, StringComparison.Ordinal);

        // Somebody flushes everything; the next look finds out and the next sync heals it.
        Assert.False(await restarted.LostRulesAsync(CancellationToken.None));
        await _node.RequireAsync("iptables", ["-t", "nat", "-F"], null, CancellationToken.None);
        await _node.RequireAsync("iptables", ["-t", "nat", "-X"], null, CancellationToken.None);
        Assert.True(await restarted.LostRulesAsync(CancellationToken.None));
        await _node.RequireAsync("iptables", ["-t", "nat", "-N", "SOMEBODY-ELSE"], null, CancellationToken.None);
        await restarted.ApplyAsync(first, CancellationToken.None);
        Assert.Equal(0, await new IptablesSync(new ProcessIptables(_node)).ApplyAsync(first, CancellationToken.None));

        await restarted.RemoveAllAsync(CancellationToken.None);
        var left = await _node.RequireAsync("iptables-save", [], null, CancellationToken.None);
        Assert.DoesNotContain("KUBE-", left, StringComparison.Ordinal);
        Assert.DoesNotContain("MK-", left, StringComparison.Ordinal);
        Assert.Contains("SOMEBODY-ELSE", left, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-t nat -F")]
    [InlineData("-t filter -F")]
    [InlineData("-t mangle -F")]
    [InlineData("-t raw -F")]
    [InlineData("-t nat -F POSTROUTING")]
    [InlineData("-t nat -D PREROUTING 1")]
    [InlineData("-t nat -D KUBE-SERVICES 1")]
    public async Task RulesThatSomebodyRemovesAreRestored(string command)
    {
        var (rules, sync) = (Everything("10.244.1.2"), new IptablesSync(new ProcessIptables(_node)));
        await sync.ApplyAsync(rules, default);
        var before = await ListAsync();
        await _node.RequireAsync("iptables", command.Split(' '), null, default);

        Assert.True(await sync.LostRulesAsync(default));
        await sync.ApplyAsync(rules, default);

        Assert.Equal(before, await ListAsync());

        Task<string> ListAsync() => _node.RequireAsync("iptables", [.. command.Split(' ')[..2], "-S"], null, default);
    }

    [Fact]
    public async Task ChangesToTheRulesOfOthersAreNotALoss()
    {
        var sync = new IptablesSync(new ProcessIptables(_node));
        await _node.RequireAsync("iptables", ["-A", "INPUT", "-j", "ACCEPT"], null, default);
        await sync.ApplyAsync(Everything("10.244.1.2"), default);
        await _node.RequireAsync("iptables", ["-D", "INPUT", "-j", "ACCEPT"], null, default);
        for (var i = 0; i < IptablesSync.ChecksPerFullCheck; i++) Assert.False(await sync.LostRulesAsync(default));
        Assert.Single(Everything("10.244.1.2").Nat[RuleSet.Canary]!);
    }

    [Theory]
    [InlineData("-R KUBE-FIREWALL 1 -j ACCEPT")]
    [InlineData("-F KUBE-FIREWALL")]
    [InlineData("-F INPUT")]
    public async Task RulesThatArePrintedDifferentlyAreALossOnlyIfSomebodyChangesThem(string command)
    {
        var (rules, sync) = (new RuleSet(IpFamily.V4), new IptablesSync(new ProcessIptables(_node), ["filter"]));
        rules.Filter.Add("KUBE-FIREWALL", new Rule { Match = "--source 192.0.2.1", Target = "DROP" });
        rules.Jumps.Add(new Jump("filter", "INPUT", "--source 192.0.2.1 -j KUBE-FIREWALL"));
        await sync.ApplyAsync(rules, default);
        Assert.Equal(0, await LossesAsync());
        var before = await ListAsync();
        Assert.Equal(0, await LossesAsync());
        Assert.Equal(before, await ListAsync());

        await _node.RequireAsync("iptables", command.Split(' '), null, default);

        Assert.Equal(1, await LossesAsync());
        Assert.Equal(0, await LossesAsync());
        Assert.Equal(before.Split('\n').Distinct(), (await ListAsync()).Split('\n').Distinct());

        Task<string> ListAsync() => _node.RequireAsync("iptables", ["-S"], null, default);

        async Task<int> LossesAsync()
        {
            var losses = 0;
            for (var i = 0; i < IptablesSync.ChecksPerFullCheck; i++)
            {
                if (await sync.LostRulesAsync(default)) losses++;
                await sync.ApplyAsync(rules, default);
            }
            return losses;
        }
    }

    [Fact]
    public async Task PoliciesPassThroughTheKernelAndBack()
    {
        NetworkPolicyPort[] ports =
            [new() { Port = 80 }, new() { Port = 1, EndPort = 65535, Protocol = "UDP" }, new() { Port = 9, Protocol = "SCTP" }];
        NetworkPolicyPeer[] peers = [new() { PodSelector = new() },
            new() { IpBlock = new() { Cidr = "0.0.0.0/0", Except = ["10.0.0.0/8"] } },
            new() { IpBlock = new() { Cidr = "0.0.0.0/0" } }];
        var policy = PolicyRulesTests.Policy(new() { Ingress = [new() { Ports = ports, From = peers }], Egress = [new() { To = peers }] });
        foreach (var (family, network) in new[] { (IpFamily.V4, "10.244.1.0/24"), (IpFamily.V6, "fd00:1::/64") })
        {
            var pods = Enumerable.Range(2, 120)
                .Select(i => PolicyRulesTests.Pod(i == 2 ? "web" : $"p{i}", null).At([$"10.244.1.{i}", $"fd00:1::{i}"]));
            var namespaces = new Dictionary<string, IReadOnlyDictionary<string, string>> { ["default"] = new Dictionary<string, string>() };
            var wanted = PolicyRules.Build([policy], new PolicyObjects(family, pods, namespaces), "node-1", [network]);
            var iptables = new ProcessIptables(_node, family);
            Assert.InRange(await new IptablesSync(iptables, ["raw", "mangle"]).ApplyAsync(wanted, default), 10, 30);
            Assert.Equal(0, await new IptablesSync(iptables, ["raw", "mangle"]).ApplyAsync(wanted, default));
        }
    }

    [Fact]
    public async Task ManyServicesLoadInBlocks()
    {
        Service[] services = [.. Enumerable.Range(0,
            600).Select(i => Service($"s{i}", new ServiceSpec { ClusterIP = $"10.96.{i / 250}.{(i % 250) + 1}" }))];
        var slices = services.Select((s, i) => Slice(s.Metadata!.Name!, Ready($"10.244.{i / 250}.{(i % 250) + 1}"))).ToArray();
        var rules = Rules(services, slices);
        var script = RestoreScript.For("nat", rules.Nat, rules.Jumps, new SavedTable());
        Assert.InRange(script.Text.Split("COMMIT").Length - 1, 2, 10);
        Assert.Equal(rules.Nat.Chains.Count() + rules.Filter.Chains.Count() + rules.Mangle.Chains.Count() + rules.Raw.Chains.Count(),
            await new IptablesSync(new ProcessIptables(_node)).ApplyAsync(rules, CancellationToken.None));
        Assert.Equal(0, await new IptablesSync(new ProcessIptables(_node)).ApplyAsync(rules, CancellationToken.None));
    }

    [Fact]
    public async Task RoutesFollowThePlanAndOthersStay()
    {
        await _node.RequireAsync("ip", ["addr", "add", "10.89.0.11/24", "dev", "lo"], null, CancellationToken.None);
        await _node.RequireAsync("ip", ["route", "add", "192.0.2.0/24", "via", "10.89.0.1", "dev", "lo"], null, CancellationToken.None);
        var table = new RouteTable(_node, IpFamily.V4, NullLogger.Instance);
        Route[] wanted = [new("10.244.2.0/24", "10.89.0.12"), new("10.244.3.0/24", "10.89.0.13")];
        await table.ApplyAsync(RoutePlan.Between(wanted, await table.ListAsync(CancellationToken.None)), CancellationToken.None);
        Assert.Equal(wanted, await table.ListAsync(CancellationToken.None));
        await table.ApplyAsync(RoutePlan.Between([wanted[0]], await table.ListAsync(CancellationToken.None)), CancellationToken.None);
        Assert.Equal([wanted[0]], await table.ListAsync(CancellationToken.None));
        Assert.Contains("192.0.2.0/24", await _node.RequireAsync("ip", ["route"], null, CancellationToken.None), StringComparison.Ordinal);
        var refused = new Route("10.244.7.0/24", "203.0.113.9");
        Assert.False(await table.ApplyAsync(new RoutePlan([refused, wanted[1]], []), CancellationToken.None));
        Assert.Equal(wanted, await table.ListAsync(CancellationToken.None));
        await Assert.ThrowsAsync<CommandException>(() => table.ApplyAsync(new RoutePlan([], [refused, .. wanted]), CancellationToken.None));
        Assert.Empty(await table.ListAsync(CancellationToken.None));
    }

    [Fact]
    public async Task AnAddressThatSomebodyRemovesIsRestored()
    {
        var addresses = new LoopbackAddresses(_node);
        await addresses.ApplyAsync(["192.0.2.7"], default);
        await _node.RequireAsync("ip", ["address", "del", "192.0.2.7/32", "dev", "lo"], null, default);
        await addresses.RestoreAsync(default);
        Assert.Equal(["192.0.2.7"], await addresses.ListAsync(default));
    }

    /// <summary>One Service of each sort, so that every form of rule passes through the kernel and back.</summary>
    private static RuleSet Everything(params string[] ips)
    {
        var endpoints = ips.Select((ip, i) => Ready(ip, i == 0 ? "node-1" : "node-2")).ToArray();
        Service[] services =
        [
            Service("plain", new ServiceSpec()),
            Service("udp", new ServiceSpec { ClusterIP = "10.96.0.11", Type = "NodePort", Ports = [Port(53, 30053, "UDP")] }),
            Service("sticky", new ServiceSpec { ClusterIP = "10.96.0.12", SessionAffinity = "ClientIP" }),
            Service("local",
                new ServiceSpec
                {
                    ClusterIP = "10.96.0.13",
                    Type = "NodePort",
                    InternalTrafficPolicy = "Local",
                    ExternalTrafficPolicy = "Local",
                    Ports = [Port(80, 30080)],
                }),
            Service("empty",
                new ServiceSpec { ClusterIP = "10.96.0.14", Type = "NodePort", ExternalIPs = ["192.0.2.1"], Ports = [Port(80, 30081)] }),
            Service("lb",
                new ServiceSpec
                {
                    ClusterIP = "10.96.0.15",
                    Type = "LoadBalancer",
                    ExternalTrafficPolicy = "Local",
                    HealthCheckNodePort = 30999,
                    LoadBalancerSourceRanges = ["198.51.100.0/24", "0.0.0.0/0"],
                    Ports = [Port(80, 30082)],
                }) with
            {
                Status = new ServiceStatus { LoadBalancer =
                    new LoadBalancerStatus { Ingress = [new LoadBalancerIngress { Ip = "203.0.113.7" }] } },
            },
        ];
        var rules = Rules(services, Slice("plain", endpoints), Slice("udp", "UDP", endpoints), Slice("sticky", endpoints),
            Slice("local", endpoints), Slice("lb", endpoints));
        new ApiConnections("n1", null!, null!).AddTo(rules, ["10.244.1.0/24"], [IPEndPoint.Parse("192.0.2.10:6443")], false);
        PodNetworkRules.AddTo(rules, ["10.244.1.0/24"], ClusterCidr);
        return rules;
    }
}
