using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Node.Agent;
using ApiNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Agent.Tests;

public sealed class PodNetworkReportTests
{
    [Theory]
    [InlineData(null, false, false, """{"mk.dev/pod-network":"auto"}""", false)]
    [InlineData("vxlan", true, true, """{"mk.dev/pod-network":"auto"}""", true)]
    [InlineData("auto", true, false, "{}", true)]
    [InlineData("auto", false, true, "{}", false)]
    [InlineData(null, false, true, """{"mk.dev/pod-network":"auto","mk.dev/direct-routes":"dropped"}""", true)]
    public void A_node_gets_the_pod_network_and_only_a_new_one_gets_back_that_its_routes_are_dropped(string? mode, bool isMarked,
        bool droppedBefore, string changes, bool drops)
    {
        var annotations = new Dictionary<string, string>();
        if (mode is not null) annotations[NodePodNetwork.ModeKey] = mode;
        if (isMarked) annotations[NodePodNetwork.DirectRoutesKey] = NodePodNetwork.Dropped;
        var node = new ApiNode { Metadata = new ObjectMeta { Name = "m2", Annotations = annotations } };

        var plan = PodNetworkReport.Plan(node, "auto", droppedBefore);

        Assert.Equal((changes, drops), (plan.Changes.ToJsonString(), plan.Drops));
    }
}
