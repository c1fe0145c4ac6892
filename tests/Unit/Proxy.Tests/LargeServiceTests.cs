using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.Nftables;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>What one Service with many ports and endpoints may take from a node.</summary>
public sealed class LargeServiceTests
{
    private readonly NftRules _rules = new(ClusterCidr);

    [Fact]
    public void Session_affinity_takes_one_set_that_starts_small() => Assert.Equal(
        "add set ip kube-proxy affinity-default/web/10800 "
            + "{ typeof ip saddr . numgen random mod 1; flags dynamic,timeout; timeout 10800s; }",
        Assert.Single(Sticky("10.244.1.2", "10.244.1.3"), line => line.Contains("dynamic", StringComparison.Ordinal)));

    [Fact]
    public void An_endpoint_that_returns_does_not_get_its_clients_back()
    {
        Sticky("10.244.1.2", "10.244.1.3");
        Sticky("10.244.1.3");
        Assert.Equal(["endpoint-3", "endpoint-2"], Sticky("10.244.1.2", "10.244.1.3")
            .Where(line => line.Contains(" update @", StringComparison.Ordinal)).Select(line => line.Split(' ')[4]));
    }

    private string[] Sticky(params string[] endpoints)
    {
        var ports = Ports([Service("web", new ServiceSpec { SessionAffinity = "ClientIP" })],
            Slice("web", [.. endpoints.Select(ip => Ready(ip))]));
        return _rules.Build(ports, 40000, []).ChangeFrom(null).Update.Split('\n');
    }
}
