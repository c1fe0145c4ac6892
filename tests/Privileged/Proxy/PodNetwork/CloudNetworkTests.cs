using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.PodNetwork;
using static MiniKube.Proxy.Tests.PodNetwork.TwoSubnets;

namespace MiniKube.Proxy.Tests.PodNetwork;

/// <summary>The routes between neighbors follow the annotations that <c>mk</c> and the agents write.</summary>
public sealed class CloudNetworkTests : IAsyncLifetime
{
    private readonly TwoSubnets _network = new();

    public async ValueTask InitializeAsync() => await _network.CreateAsync();

    public async ValueTask DisposeAsync() => await _network.RemoveAsync();

    [Fact]
    public async Task Where_the_addresses_of_pods_are_dropped_one_annotation_moves_both_ends_to_the_tunnel_also_after_a_reboot()
    {
        await RunAsync(_network.Router, """
            nft 'add table bridge cloud; add chain bridge cloud check { type filter hook prerouting priority 0; }'
            nft 'add rule bridge cloud check ip saddr 10.244.0.0/16 drop; add rule bridge cloud check ip daddr 10.244.0.0/16 drop'
            """);
        var (one, two) = (await _network.AddMachineAsync(1, "192.0.2.11"), await _network.AddMachineAsync(2, "192.0.2.12"));
        using var server = await two.ListenAsync();
        one.Annotations[NodePodNetwork.ModeKey] = two.Annotations[NodePodNetwork.ModeKey] = "auto";
        await AssertDeviceAsync("eth0", one, two);

        two.Annotations[NodePodNetwork.DirectRoutesKey] = NodePodNetwork.Dropped;
        await AssertDeviceAsync(Tunnel.Device, one, two);
        Assert.Equal(one.PodIP, await TalkAsync(one.Pod, two.PodIP + ":8080", server));

        await RunAsync(one.Host, "ip link del mk-vxlan");
        await new TestMachine(1, one.Address, one.Host, one.Pod, new ProxyOptions { PodNetwork = "auto" }).SyncAsync([one, two]);
        Assert.Equal(one.PodIP, await TalkAsync(one.Pod, two.PodIP + ":8080", server));
    }

    [Fact]
    public async Task Both_ends_leave_the_tunnel_at_once_whatever_their_flags_and_earlier_requests_say()
    {
        var options = new ProxyOptions { PodNetwork = "vxlan" };
        var one = await _network.AddMachineAsync(1, "192.0.2.11", options);
        var two = await _network.AddMachineAsync(2, "192.0.2.12", options);
        using var server = await two.ListenAsync();
        await UntilAsync(async () =>
        {
            await AssertDeviceAsync(Tunnel.Device, one, two);
            return (await RunAsync(one.Host, "bridge fdb show dev mk-vxlan")).Contains("06:89:", StringComparison.Ordinal);
        });

        foreach (var (mode, device) in ((string, string)[])[("vxlan", Tunnel.Device), ("auto", "eth0"), ("vxlan", Tunnel.Device)])
        {
            one.Annotations[NodePodNetwork.ModeKey] = two.Annotations[NodePodNetwork.ModeKey] = mode;
            await AssertDeviceAsync(device, one, two);
            Assert.Equal(one.PodIP, await TalkAsync(one.Pod, two.PodIP + ":8080", server));
        }
    }

    [Fact]
    public async Task A_proxy_that_reads_no_annotations_is_asked_to_follow()
    {
        var (old, two) = (await _network.AddMachineAsync(1, "192.0.2.11"), await _network.AddMachineAsync(2, "192.0.2.12"));
        using var server = await two.ListenAsync();
        TestMachine[] asTheOldSeesThem = [old, new(2, two.Address, two.Host, two.Pod, new())];
        two.Annotations[NodePodNetwork.ModeKey] = "auto";
        two.Annotations[NodePodNetwork.DirectRoutesKey] = NodePodNetwork.Dropped;

        await UntilAsync(async () =>
        {
            await two.SyncAsync([old, two]);
            await old.SyncAsync(asTheOldSeesThem);
            return await old.DeviceToAsync(two) == Tunnel.Device;
        });

        Assert.Equal(old.PodIP, await TalkAsync(old.Pod, two.PodIP + ":8080", server));
    }

    private static async Task AssertDeviceAsync(string device, TestMachine one, TestMachine two)
    {
        await one.SyncAsync([one, two]);
        await two.SyncAsync([one, two]);
        Assert.Equal((device, device), (await one.DeviceToAsync(two), await two.DeviceToAsync(one)));
    }
}
