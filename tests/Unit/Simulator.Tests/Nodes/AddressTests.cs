using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Nodes;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Simulator.Tests.Nodes;

public sealed class AddressTests
{
    [Fact]
    public void Nodes_get_the_addresses_and_ranges_that_are_free()
    {
        var options = new SimulatorOptions { ClusterCidr = "10.244.0.0/23,fd00::/48" };
        var addresses = new NodeAddresses(options);
        addresses.Occupy(new NodePlan(options).New("old", "198.18.0.1", ["10.244.0.0/24"], default));

        Assert.Equal("198.18.0.2", addresses.NewAddress());
        Assert.Equal(["10.244.1.0/24", "fd00:0:0:1::/64"], addresses.NewPodCidrs());
        Assert.Empty(addresses.NewPodCidrs());
    }

    [Fact]
    public void A_pod_gets_an_address_that_is_neither_used_nor_reserved()
    {
        var node = new KubeNode { Spec = new NodeSpec { PodCIDRs = ["10.0.0.0/29", "fd00::/64"] } };
        List<Pod> pods = [NewPod("a", "10.0.0.2"), NewPod("b", "10.0.0.4"), NewPod("c", "10.0.0.5"), NewPod("x"), NewPod("y"), NewPod("z")];
        var addresses = new PodAddresses();
        IReadOnlyList<string> Reserve(string uid) => addresses.Reserve(NewPod(uid), node, () => pods);

        Assert.Equal(["10.0.0.3", "fd00::3"], Reserve("x"));
        Assert.Equal(["10.0.0.6", "fd00::6"], Reserve("y"));
        Assert.Equal("10.0.0.3", Reserve("x")[0]);
        Assert.Empty(Reserve("z"));

        pods[0] = NewPod("a", "10.0.0.2", "Succeeded");
        Assert.Equal("10.0.0.2", Reserve("z")[0]);
    }

    private static Pod NewPod(string uid, string? address = null, string phase = "Pending") => new()
    {
        Metadata = new() { Uid = uid },
        Spec = new(),
        Status = new() { Phase = phase, StartTime = DateTimeOffset.UnixEpoch, PodIP = address },
    };
}
