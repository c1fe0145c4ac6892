using System.Net;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Node.Agent.LoadBalancers;

namespace MiniKube.Agent.Tests;

public sealed class LoadBalancerTests
{
    [Fact]
    public void Only_lasting_listeners_at_the_address_of_the_node_are_reported()
    {
        var tcp = Sockets("0.0.0.0:22 [::]:22 [::]:25 127.0.0.1:80 192.0.2.1:81 192.0.2.9:82 [::ffff:192.0.2.1]:83");
        var udp = Sockets("127.0.0.53:53 0.0.0.0:123 0.0.0.0:40000 0.0.0.0:51820");
        Assert.Equal("22/TCP,25/TCP,81/TCP,83/TCP,123/UDP,51820/UDP",
            ListenerReport.Describe(["192.0.2.1"], tcp, udp, Sockets("0.0.0.0:51820")));

        static IPEndPoint[] Sockets(string list) => [.. list.Split(' ').Select(IPEndPoint.Parse)];
    }

    [Fact]
    public void A_Service_is_told_the_options_only_if_nobody_is_meant_to_give_it_an_address()
    {
        var none = new ClusterSettings("1.0", "/var/lib/mk", "10.244.0.0/16", "10.96.0.0/16", "iptables", "auto", [], [], null, new());
        var service = new Service { Spec = new() { Type = "LoadBalancer" } };
        Assert.True(UnservedServices.NeedsHint(service, none));
        Assert.False(UnservedServices.NeedsHint(service, none with { LoadBalancersOnNodes = true }));
        Assert.False(UnservedServices.NeedsHint(service, none with { LoadBalancerPool = ["192.0.2.0/28"] }));
        Assert.False(UnservedServices.NeedsHint(service, none with { Disabled = ["load-balancer"] }));
        Assert.False(UnservedServices.NeedsHint(service with { Spec = service.Spec with { LoadBalancerClass = "example.com/lb" } }, none));
    }
}
