using System.Net;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.LoadBalancers;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

public sealed class AnsweredAddressesTests
{
    private static readonly IPNetwork[] Networks = [IPNetwork.Parse("192.0.2.0/24")];

    [Theory]
    [InlineData("192.0.2.7", "Cluster", "node-2", true)]
    [InlineData("198.51.100.7", "Cluster", "node-1", false)]
    [InlineData("192.0.2.7", "Local", "node-1", true)]
    [InlineData("192.0.2.7", "Local", "node-2", false)]
    [InlineData("192.0.2.7", "Local", null, true)]
    public void ANodeAnswersForAddressesOfItsNetworksWhoseTrafficItTakes(string address, string policy, string? podOn, bool answers)
    {
        var service = Service("web", new ServiceSpec { Type = "LoadBalancer", ExternalTrafficPolicy = policy }) with
        {
            Status = new ServiceStatus { LoadBalancer = new LoadBalancerStatus { Ingress = [new LoadBalancerIngress { Ip = address }] } },
        };
        var ports = Ports([service], podOn is null ? Slice("web") : Slice("web", Ready("10.244.1.2", podOn)));
        Assert.Equal(answers ? [address] : [], AnsweredAddresses.Of(ports, Networks));
    }
}
