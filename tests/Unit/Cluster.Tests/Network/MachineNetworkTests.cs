using System.Net;
using System.Net.NetworkInformation;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Cluster.Tests.Network;

public sealed class MachineNetworkTests
{
    [Fact]
    public void The_MTU_of_pods_leaves_room_for_VXLAN()
    {
        var loopback = NetworkInterface.GetAllNetworkInterfaces().Single(link => link.Name == "lo");
        Assert.Equal(loopback.GetIPProperties().GetIPv4Properties().Mtu - 50, MachineNetwork.PodMtu("127.0.0.1"));
        Assert.Contains("203.0.113.77", Assert.Throws<ClusterException>(() => MachineNetwork.PodMtu("203.0.113.77")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_MTU_reaches_the_configuration_that_containerd_has_generated()
    {
        var (file, paths) = (Path.GetTempFileName(), new ClusterPaths("/state"));
        File.WriteAllText(file, ContainerdProcess.CniTemplate(1, paths, 1450));
        MachineNetwork.UpdatePodMtu(file, 1350);
        var text = File.ReadAllText(file);
        File.Delete(file);
        MachineNetwork.UpdatePodMtu(file, 1350);

        Assert.Equal(ContainerdProcess.CniTemplate(1, paths, 1350), text);
        Assert.False(File.Exists(file));
    }

    [Theory]
    [InlineData("192.168.1.248/29", "192.168.1.248/30 192.168.1.252/31 192.168.1.254/32")]
    [InlineData("192.168.1.0/30", "192.168.1.1/32 192.168.1.2/31")]
    [InlineData("192.168.1.64/26", "192.168.1.64/26")]
    [InlineData("10.1.1.255/32", "10.1.1.255/32")]
    [InlineData("10.1.1.254-10.1.2.0", "10.1.1.254/31 10.1.2.0/32")]
    public void A_pool_has_the_addresses_that_hosts_can_have(string pool, string networks) =>
        Assert.Equal(networks, string.Join(' ', AddressPools.Networks(pool)));

    [Theory]
    [InlineData("192.168.1.8/30", "192.168.1.11, which is an address of this machine")]
    [InlineData("192.168.1.112/28", "192.168.1.127, which is the broadcast address of 192.168.1.0/25")]
    [InlineData("192.168.1.0-192.168.1.5", "192.168.1.0, which is the address of the network 192.168.1.0/25")]
    [InlineData("192.168.1.112-192.168.1.126", null)]
    public void A_pool_must_not_contain_addresses_that_are_taken(string pool, string? reason)
    {
        var taken = MachineNetwork.TakenAddresses(IPAddress.Parse("192.168.1.11"), 25);
        var refusal = Record.Exception(() => MachineNetwork.CheckPool(AddressPools.Networks(pool), taken));
        Assert.Equal(reason, refusal?.Message.Split("must not contain ")[1].Split(';')[0]);
    }
}
