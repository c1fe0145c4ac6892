using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.PodNetwork;

namespace MiniKube.Proxy.Tests;

public sealed class ServiceHandoverTests : IAsyncLifetime
{
    private const string Pods = "10.244.0.0/16";
    private readonly TestNode _node = new();

    public async ValueTask InitializeAsync() => await _node.CreateAsync();

    public async ValueTask DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Our_rules_of_Services_go_once_and_those_of_kube_proxy_stay(bool usedNftables)
    {
        await StartAsync(servesServices: true, usedNftables);
        await StartAsync(servesServices: false);
        Assert.DoesNotContain("KUBE-SERVICES", await RunAsync("iptables-save"), StringComparison.Ordinal);
        Assert.DoesNotContain("proxy", await RunAsync("nft list tables"), StringComparison.Ordinal);
        Assert.Contains("-A MK-POD-MASQ", await RunAsync("iptables-save"), StringComparison.Ordinal);

        await RunAsync("iptables -t nat -N KUBE-SERVICES && iptables -t nat -A KUBE-SERVICES -j RETURN");
        var restarted = await StartAsync(servesServices: false);
        Assert.False(await restarted.LostRulesAsync(default));
        Assert.Contains("-A KUBE-SERVICES -j RETURN", await RunAsync("iptables-save"), StringComparison.Ordinal);

        await StartAsync(servesServices: true);
        Assert.Contains("-j KUBE-NODEPORTS", await RunAsync("iptables-save"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Chains_that_kube_proxy_already_refers_to_are_emptied()
    {
        await StartAsync(servesServices: true);
        await RunAsync("iptables -t nat -N KUBE-LOAD-BALANCER && iptables -t nat -A KUBE-LOAD-BALANCER -j KUBE-MARK-MASQ");
        await StartAsync(servesServices: false);
        Assert.DoesNotContain("-A KUBE-SERVICES", await RunAsync("iptables-save"), StringComparison.Ordinal);
    }

    private async Task<FamilyRules> StartAsync(bool servesServices, bool usesNftables = false)
    {
        var rules = new FamilyRules(Pods, usesNftables, _node, servesServices);
        await rules.ApplyAsync([], [], 1, set => PodNetworkRules.AddTo(set, ["10.244.1.0/24"], Pods), default);
        return rules;
    }

    private Task<string> RunAsync(string command) => _node.RequireAsync("sh", ["-c", command], null, default);
}
