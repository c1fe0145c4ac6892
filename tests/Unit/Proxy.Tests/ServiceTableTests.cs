using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

public sealed class ServiceTableTests
{
    [Fact]
    public void A_terminating_endpoint_serves_unless_it_says_otherwise()
    {
        var endpoint = Ready("10.244.1.2") with { Conditions = new() { Ready = false, Terminating = true } };
        Assert.True(EndpointSelection.For(Ports([Service("web", new())], Slice("web", endpoint))[0]).HasAny);
    }
}
