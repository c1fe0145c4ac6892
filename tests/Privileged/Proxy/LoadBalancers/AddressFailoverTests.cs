using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Proxy.Tests.PodNetwork;
using static MiniKube.Proxy.Tests.PodNetwork.TwoSubnets;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests.LoadBalancers;

/// <summary>Elections on a real link. The tests make the ticks, so nothing depends on the clock.</summary>
public sealed class AddressFailoverTests : IAsyncLifetime
{
    private const string Address = "192.0.2.64";
    private readonly TwoSubnets _network = new();
    private readonly List<AddressFailover> _started = [];

    public async ValueTask InitializeAsync() => await _network.CreateAsync();

    public ValueTask DisposeAsync()
    {
        _started.ForEach(failover => failover.Dispose());
        return new ValueTask(_network.RemoveAsync());
    }

    [Fact]
    public async Task The_address_moves_when_its_machine_is_gone_and_not_when_its_proxy_is()
    {
        TestMachine one = await _network.AddMachineAsync(1, "192.0.2.11"), two = await _network.AddMachineAsync(2, "192.0.2.12");
        TestMachine[] all = [one, two, await _network.AddMachineAsync(3, "198.51.100.13")];
        foreach (var machine in all)
            await machine.SyncAsync(all, [Balancer("web", Address, new())], [Slice("web", Ready(all[2].PodIP, "node-3"))]);
        using var server = await all[2].ListenAsync();
        var (first, second, far) = (Start(two.Host), Start(one.Host), Start(all[2].Host));
        await TickAsync(12, first, far);
        Assert.Equal("10.244.2.0", await TalkAsync(_network.Router, Address + ":80", server));

        await TickAsync(30, second, far); // the first proxy has stopped
        await TickAsync(5, Start(two.Host), second); // and is started again
        Assert.Equal((false, true, false), (await HoldsAsync(one.Host), await HoldsAsync(two.Host), await HoldsAsync(all[2].Host)));

        await RunAsync(_network.Router, $"ip link set port-2 down; ip neighbor change {Address} dev near nud reachable");
        await TickAsync(13, second);
        Assert.True(await HoldsAsync(one.Host));
        await UntilAsync(async () =>
            (await RunAsync(_network.Router, $"ip neighbor show {Address}")).Contains(":01 ", StringComparison.Ordinal));
        Assert.Equal("10.244.1.0", await TalkAsync(_network.Router, Address + ":80", server));
    }

    [Fact]
    public async Task Of_two_holders_one_gives_way_and_takes_over_when_the_other_withdraws()
    {
        var (one, two) = (await _network.AddHostAsync(1, "192.0.2.11"), await _network.AddHostAsync(2, "192.0.2.12"));
        foreach (var host in (TestNode[])[one, two]) await new LoopbackAddresses(host).ApplyAsync([Address], default);
        var (first, second) = (Start(one), Start(two));
        await UntilAsync(() => IsHeldAsync(byOne: true));

        await RunAsync(one, $"ip address del {Address}/32 dev lo");
        await TickAsync(40, first);
        Assert.True(await HoldsAsync(one));

        first.Offer([]);
        await UntilAsync(() => IsHeldAsync(byOne: false));

        async Task<bool> IsHeldAsync(bool byOne)
        {
            await TickAsync(6, first, second);
            return await HoldsAsync(one) == byOne && await HoldsAsync(two) != byOne;
        }
    }

    [Theory]
    [InlineData("Local", "node-1", false, true)]
    [InlineData("Local", "node-2", true, false)]
    [InlineData("Local", null, true, true)]
    [InlineData("Local", null, false, true)]
    [InlineData("Cluster", "node-2", true, true)]
    public void A_node_with_terminating_pods_leaves_the_address_to_one_with_ready_pods(string policy, string? readyOn, bool isTerminating,
        bool isOffered)
    {
        var slice = Slice("web", [.. readyOn is null ? [] : new[] { Ready("10.244.1.2", readyOn) },
            .. isTerminating ? new[] { Terminating("10.244.1.3", serving: true) } : []]);
        var ports = Ports([Balancer("web", Address, new ServiceSpec { ExternalTrafficPolicy = policy })], slice);
        Assert.Equal(isOffered ? [Address] : [], AnsweredAddresses.Offered(ports, [IPNetwork.Parse(Pool)]));
    }

    private static async Task<bool> HoldsAsync(TestNode host) => (await new LoopbackAddresses(host).ListAsync(default)).Contains(Address);

    private static async Task TickAsync(int ticks, params AddressFailover[] proxies)
    {
        for (var i = 0; i < ticks; i++)
        {
            foreach (var proxy in proxies) await proxy.TickAsync(default);
            await Task.Delay(10);
        }
        Assert.All(proxies, proxy => Assert.Null(proxy.Problem));
    }

    private AddressFailover Start(TestNode host)
    {
        var failover = new AddressFailover(host, TestMachine.SocketsOf(host), TimeProvider.System, NullLogger.Instance);
        failover.Offer([Address]);
        _started.Add(failover);
        return failover;
    }
}
