using System.Net;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Node.Agent.Reporting;

namespace MiniKube.Agent.Tests.Reporting;

public sealed class PodProbeTests
{
    private static readonly IPNetwork Pods = IPNetwork.Parse("10.244.0.0/16");

    [Fact]
    public void The_probe_has_the_last_address_and_the_MTU_of_pods() => Assert.Equal(
        new ProbePlan(IPAddress.Parse("10.244.3.255"), IPAddress.Parse("10.244.3.1"), 1450, Pods), ProbePlan.Parse("""
            {"plugins": [{"type": "ptp", "mtu": 1450, "ipam": {"ranges": [[{"subnet": "fd00::/64"}], [{"subnet": "10.244.3.0/24"}]]}}]}
            """, Pods));

    [Theory]
    [InlineData("")]
    [InlineData("""{"plugins": [{"type": "flannel"}]}""")]
    public void Another_configuration_has_no_probe(string configuration) => Assert.Null(ProbePlan.Parse(configuration, Pods));

    [Theory]
    [InlineData("10.244.1.255", PodRoute.Direct)]
    [InlineData("10.244.2.255", PodRoute.Vxlan)]
    [InlineData("10.244.3.255", PodRoute.None)]
    public void The_route_tells_where_to_look_for_a_fault(string target, PodRoute route) => Assert.Equal(route,
        PodProbe.RouteTo(IPAddress.Parse(target),
            "10.244.1.0/24 via 192.168.1.12 dev eth0 \n10.244.2.0/24 via 10.244.2.0 dev mk onlink \n"));
}
