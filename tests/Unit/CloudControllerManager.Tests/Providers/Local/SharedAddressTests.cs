using System.Net;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.CloudControllerManager.Tests.Providers.Local;

public sealed class SharedAddressTests
{
    private const string Key = "metallb.io/allow-shared-ip";

    [Theory]
    [InlineData(Key, "dns", "UDP", "Cluster", true)]
    [InlineData("metallb.universe.tf/allow-shared-ip", "dns", "UDP", "Cluster", true)]
    [InlineData(Key, "other", "UDP", "Cluster", false)]
    [InlineData(Key, "dns", "TCP", "Cluster", false)]
    [InlineData(Key, "dns", "UDP", "Local", false)]
    public void Services_share_an_address_by_the_rules_of_MetalLB(string key, string value, string protocol, string policy, bool shares) =>
        Assert.Equal(shares, MetalLbAnnotations.MayShare(Balancer(Key, "dns"), Balancer(key, value, protocol, policy)));

    [Fact]
    public void The_first_owner_keeps_a_shared_address_and_the_last_one_frees_it()
    {
        var pool = new AddressPool([IPNetwork.Parse("192.0.2.9/32")]);
        Assert.Equal(pool.Take("tcp"), pool.Take("udp", mayShareWith: other => other == "tcp"));
        Assert.Equal("192.0.2.9", pool.Take("tcp", mayShareWith: _ => false));

        pool.Release("tcp");
        Assert.Throws<CloudException>(() => pool.Take("web"));
        pool.Release("udp");
        Assert.Equal("192.0.2.9", pool.Take("web"));
    }

    [Fact]
    public void The_annotation_names_one_address()
    {
        const string Addresses = "metallb.io/loadBalancerIPs";
        Assert.Equal("192.0.2.9", MetalLbAnnotations.RequestedAddressOf(Balancer(Addresses, "192.0.2.9")));
        Assert.Throws<CloudException>(() => MetalLbAnnotations.RequestedAddressOf(Balancer(Addresses, "192.0.2.9, 2001:db8::9")));
    }

    private static Service Balancer(string key, string value, string protocol = "TCP", string policy = "Cluster") => new()
    {
        Metadata = new() { Namespace = "default", Annotations = new Dictionary<string, string> { [key] = value } },
        Spec = new() { Type = "LoadBalancer", ExternalTrafficPolicy = policy, Ports = [new() { Port = 53, Protocol = protocol }] },
    };
}
