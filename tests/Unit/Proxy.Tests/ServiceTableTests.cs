using MiniKube.Machinery.Api.Rules;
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

    [Theory]
    [InlineData(null, "10.2.0.0/16, 10.1.0.0/16", "10.1.0.0/16 10.2.0.0/16")]
    [InlineData("10.3.0.0/16", "10.1.0.0/16", "10.3.0.0/16")]
    [InlineData(null, " ", "")]
    public void Source_ranges_come_from_the_field_or_else_the_annotation(string? field, string annotation, string expected)
    {
        var service = Balancer("web", "192.0.2.7", new() { LoadBalancerSourceRanges = field is null ? null : [field] });
        var annotations = new Dictionary<string, string> { [ServiceTypes.SourceRangesAnnotation] = annotation };
        var port = Assert.Single(Ports([service with { Metadata = service.Metadata! with { Annotations = annotations } }]));
        Assert.Equal(expected, string.Join(' ', port.SourceRanges));
    }

    [Fact]
    public void Source_ranges_without_the_node_do_not_admit_the_address_of_the_load_balancer()
    {
        var service = Balancer("web", "192.0.2.7", new() { LoadBalancerSourceRanges = ["10.1.0.0/16"] });
        var table = new ServiceTable(IpFamily.V4, "node-1") { NodeIP = "10.89.0.11" };
        Assert.Equal(["10.1.0.0/16"], Assert.Single(table.Build([service], [])).SourceRanges);
    }

    [Fact]
    public void An_external_IP_does_not_bypass_the_source_ranges_of_its_own_load_balancer()
    {
        var port = Assert.Single(Ports([Balancer("web", "192.0.2.7", new() { ExternalIPs = ["192.0.2.7", "192.0.2.8"] })]));
        Assert.Equal(["192.0.2.7"], port.LoadBalancerIPs);
        Assert.Equal(["192.0.2.8"], port.ExternalIPs);
    }
}
