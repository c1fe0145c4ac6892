using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.EndpointSlices;

public sealed class ZoneHintsTests
{
    /// <param name="nodes">The zone of each node, as one letter. All nodes have one CPU.</param>
    /// <param name="pods">The zone of each pod.</param>
    /// <param name="expected">The zones that the endpoints serve, sorted, or the start of the problem.</param>
    [Theory]
    [InlineData("abc", "abc", "abc")]
    [InlineData("abc", "aaa", "abc")]
    [InlineData("aab", "bbbbbb", "aaaabb")]
    [InlineData("ab", "aaaabbb", "aaaabbb")]
    [InlineData("abc", "ab", "Insufficient number of endpoints (2 endpoints, 3 zones)")]
    [InlineData("abc", "aabc", "Unable to allocate minimum required endpoints to each zone")]
    [InlineData("aa", "aa", "Insufficient Node information")]
    public void Each_zone_gets_its_share_of_the_endpoints(string nodes, string pods, string expected)
    {
        var annotations = new Dictionary<string, string> { ["service.kubernetes.io/topology-mode"] = "Auto" };
        var service = new Service
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "web", Uid = "web", Annotations = annotations },
            Spec = new ServiceSpec { Selector = App, Ports = [new() { Port = 80 }], TrafficDistribution = "PreferSameNode" },
        };
        var selected = pods.Select((zone, i) => Pod($"p{i}", node: $"{zone}", ip: $"10.0.0.{i + 1}"));

        var plan = EndpointSlicePlan.For(service, selected, node => node, [], 100, nodes.Select(NodeIn));

        var hints = Assert.Single(plan.Create).Endpoints!.Select(endpoint => endpoint.Hints).ToList();
        Assert.All(hints, hint => Assert.Null(hint?.ForNodes));
        var served = string.Concat(hints.Select(hint => hint?.ForZones![0].Name).Order(StringComparer.Ordinal));
        Assert.StartsWith(expected, served + plan.Topology[0].Hints.Problem, StringComparison.Ordinal);
    }

    private static Node NodeIn(char zone) => new()
    {
        Metadata = new ObjectMeta { Labels = new Dictionary<string, string> { [WellKnownLabels.Zone] = $"{zone}" } },
        Status = new NodeStatus
        {
            Allocatable = new Dictionary<string, Quantity> { ["cpu"] = Quantity.Parse("1") },
            Conditions = [new() { Type = "Ready", Status = "True" }],
        },
    };
}
