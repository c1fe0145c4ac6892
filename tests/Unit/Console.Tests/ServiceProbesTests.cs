using MiniKube.Addons.Console.Traffic;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Console.Tests;

public sealed class ServiceProbesTests
{
    private static readonly DateTimeOffset Created = DateTimeOffset.UnixEpoch;
    private static readonly NodeView[] Nodes = [new("a", "True", false, "10.0.0.1"), new("b", "True", false, "10.0.0.2")];

    [Theory]
    [InlineData("Cluster", "b", "a b")]
    [InlineData("Local", "b", "b b")]
    [InlineData("Local", null, "a b")]
    public void The_nodes_that_serve_a_Service_take_turns(string policy, string? nodeOfPod, string turns)
    {
        var service = Assert.Single(ServiceProbes.Chosen([Web(policy, nodeOfPod)]));
        Assert.Equal(turns, string.Join(' ', Enumerable.Range(0, 2).Select(round => ServiceProbes.NodeFor(service, Nodes, round)!.Name)));
    }

    [Theory]
    [InlineData(null, 60, true)]
    [InlineData(null, 1, false)]
    [InlineData("a", 60, false)]
    public void A_first_failure_counts_if_the_Service_has_no_pod_and_is_not_new(string? nodeOfPod, int age, bool counts) =>
        Assert.Equal(counts, ServiceProbes.BeginsToCount(Web("Cluster", nodeOfPod), new Outcome(Created.AddSeconds(age), 0, "refused")));

    private static ServiceView Web(string policy, string? nodeOfPod)
    {
        var service = new Service
        {
            Metadata = new() { Namespace = "shop", Name = "web", CreationTimestamp = new(Created) },
            Spec = new()
            {
                Selector = new Dictionary<string, string> { ["app"] = "web" },
                Ports = [new() { Protocol = "TCP", NodePort = 30080 }],
                ExternalTrafficPolicy = policy,
            },
        };
        var slice = new EndpointSlice
        {
            Metadata = new() { Namespace = "shop", Labels = new Dictionary<string, string> { ["kubernetes.io/service-name"] = "web" } },
            Endpoints = nodeOfPod is null ? [] : [new() { Addresses = ["10.244.1.2"], NodeName = nodeOfPod }],
        };
        return ServiceView.AllOf([service], [slice]).Single();
    }
}
