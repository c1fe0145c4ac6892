using MiniKube.ControlPlane.CloudControllerManager.Controllers.Nodes;
using MiniKube.ControlPlane.CloudControllerManager.Controllers.Routes;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.CloudControllerManager.Tests.Controllers.Nodes;

public sealed class NodeFlowTests
{
    private static readonly Taint New =
        new() { Key = "node.cloudprovider.kubernetes.io/uninitialized", Value = "true", Effect = "NoSchedule" };

    [Fact]
    public async Task ANewNodeTakesOverWhatTheCloudKnows()
    {
        var cloud = new TestCloud();
        cloud.Machines["node-1"] = new CloudInstance(InstanceState.Running)
        {
            ProviderId = "test://1",
            InstanceType = "large",
            Zone = "z",
            Addresses = [new NodeAddress { Type = "ExternalIP", Address = "203.0.113.1" }],
        };
        await using var world = new CloudWorld(cloud);
        await world.AddNodeAsync("node-1", new NodeSpec { Taints = [New, new Taint { Key = "mine", Effect = "NoSchedule" }] });
        await world.EventAsync("Synced");
        var node = world.Find("nodes", "node-1")!;
        Assert.Equal("test://1", CloudWorld.Text(node["spec"]!["providerID"]));
        Assert.Equal("mine", CloudWorld.Text(Assert.Single(node["spec"]!["taints"]!.AsArray())!["key"]));
        Assert.Equal("large", CloudWorld.Text(node["metadata"]!["labels"]!["node.kubernetes.io/instance-type"]));
        Assert.Equal("z", CloudWorld.Text(node["metadata"]!["labels"]!["topology.kubernetes.io/zone"]));
        Assert.Equal(["203.0.113.1", "node-1"], node["status"]!["addresses"]!.AsArray().Select(a => CloudWorld.Text(a!["address"])));
    }

    [Fact]
    public async Task ANodeThatIsNotReadyIsDeletedIfItsInstanceIsGoneAndTaintedIfItIsShutDown()
    {
        var cloud = new TestCloud();
        cloud.Machines["gone"] = new CloudInstance(InstanceState.Deleted);
        cloud.Machines["ready"] = new CloudInstance(InstanceState.Deleted);
        cloud.Machines["off"] = new CloudInstance(InstanceState.ShutDown);
        await using var world = new CloudWorld(cloud);
        await world.AddNodeAsync("ready");
        await world.AddNodeAsync("foreign", ready: false);
        await world.AddNodeAsync("off", ready: false);
        await world.AddNodeAsync("gone", ready: false);
        await world.EventAsync("DeletingNode");
        await world.Api.UntilAsync(() => world.Find("nodes", "gone") is null, "the node deleted");
        await world.Api.UntilAsync(
            () => CloudWorld.Text(world.Find("nodes", "off")!["spec"]!["taints"]?[0]?["key"])
                == "node.cloudprovider.kubernetes.io/shutdown",
            "the taint");
        Assert.Equal(3, world.Api.All("nodes").Count);
    }

    [Fact]
    public void ANewNodeIsNotDeletedBeforeTheCloudListsItsInstance()
    {
        var created = DateTimeOffset.UnixEpoch;
        var node = new Node { Metadata = new ObjectMeta { CreationTimestamp = created }, Spec = new NodeSpec { Taints = [New] } };
        Assert.True(NodePlan.MayBeUnknown(node, created.AddSeconds(59)));
        Assert.False(NodePlan.MayBeUnknown(node, created.AddSeconds(60)));
        Assert.False(NodePlan.MayBeUnknown(node with { Spec = new NodeSpec { ProviderID = "test://1", Taints = [New] } }, created));
    }

    [Fact]
    public void TheAddressThatAKubeletWasGivenIsTheOnlyOneOfItsType()
    {
        NodeAddress[] addresses =
        [
            new() { Type = "InternalIP", Address = "192.0.2.1" }, new() { Type = "InternalIP", Address = "192.0.2.2" },
            new() { Type = "ExternalIP", Address = "203.0.113.1" },
        ];
        var instance = new CloudInstance(InstanceState.Running) { Addresses = addresses };
        var patch = NodePlan.Addresses(Given("192.0.2.2"), instance)!;
        Assert.Equal(["192.0.2.2", "203.0.113.1"],
            patch["status"]!["addresses"]!.AsArray().Select(a => CloudWorld.Text(a!["address"])));
        Assert.Throws<CloudException>(() => NodePlan.Addresses(Given("192.0.2.3"), instance));

        static Node Given(string address)
        {
            var annotations = new Dictionary<string, string> { ["alpha.kubernetes.io/provided-node-ip"] = address };
            return new Node { Metadata = new ObjectMeta { Annotations = annotations } };
        }
    }

    [Fact]
    public void AnAddressThatTheCloudReportsTwiceIsWrittenOnce()
    {
        var inner = new NodeAddress { Type = "InternalIP", Address = "192.0.2.1" };
        var instance = new CloudInstance(InstanceState.Running) { Addresses = [inner, inner with { Type = "ExternalIP" }, inner] };
        var patch = NodePlan.Addresses(new Node { Metadata = new ObjectMeta() }, instance)!;
        Assert.Equal(["InternalIP", "ExternalIP"], patch["status"]!["addresses"]!.AsArray().Select(a => CloudWorld.Text(a!["type"])));
    }

    [Fact]
    public void RoutesStayUntilTheirNodeIsGone()
    {
        var metadata = new ObjectMeta { Name = "node-1", DeletionTimestamp = new Time(DateTimeOffset.UnixEpoch) };
        var node = new Node { Metadata = metadata, Spec = new NodeSpec { PodCIDR = "10.244.1.0/24" } };
        var route = new CloudRoute("node-1", "10.244.1.0/24");
        var network = System.Net.IPNetwork.Parse("10.244.0.0/16");
        Assert.Empty(RoutePlan.For([node], [route], network).Delete);
        Assert.Equal([route], RoutePlan.For([], [route], network).Delete);
    }

    [Fact]
    public async Task RoutesFollowTheNodes()
    {
        var cloud = new TestCloud { Locked = "locked" };
        var (old, others) = (new CloudRoute("node-0", "10.244.9.0/24"), new CloudRoute("vpn", "198.51.100.0/24"));
        (cloud.Routes[old], cloud.Routes[others]) = (new CloudNode("node-0", "", ""), new CloudNode("vpn", "", ""));
        cloud.Routes[new CloudRoute("locked", "10.244.8.0/24")] = new CloudNode("locked", "", "");
        await using var world = new CloudWorld(cloud);
        await world.AddNodeAsync("node-1", new NodeSpec { PodCIDR = "10.244.1.0/24" });
        await world.Api.UntilAsync(
            () => world.Find("nodes", "node-1")!["status"]!["conditions"]!.AsArray()
                .Any(c => CloudWorld.Text(c!["type"]) == "NetworkUnavailable" && CloudWorld.Text(c["reason"]) == "RouteCreated"),
            "the condition");
        Assert.Equal(["locked", "node-1", "vpn"], cloud.Routes.Keys.Select(r => r.Node).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task ANodeIsNotReportedBeforeItsRouteIsCreated()
    {
        var cloud = new TestCloud();
        await using var world = new CloudWorld(cloud);
        var cached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var beforeRoute = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Nodes.AddHandler(n => { if (n.Name == "node-2") cached.TrySetResult(); });
        cloud.CreatingRoute = async name =>
        {
            if (name == "node-2") beforeRoute.TrySetResult(world.Find("nodes", name)!.ToJsonString());
            else await Task.WhenAll(world.AddNodeAsync("node-2", new NodeSpec { PodCIDR = "10.244.2.0/24" }), cached.Task);
        };
        await world.AddNodeAsync("node-1", new NodeSpec { PodCIDR = "10.244.1.0/24" });
        Assert.DoesNotContain("RouteCreated", await beforeRoute.Task, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AMachineOfTheLocalCloudIsGoneWhenItsFileNoLongerListsIt()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "instances: [{name: node-1, zone: rack-1}, {name: node-2, shutDown: true}]");
        var cloud = new LocalCloud(file);
        Assert.Equal((InstanceState.Running, "local://node-1", "rack-1"), await StateAsync("node-1", ""));
        Assert.Equal((InstanceState.ShutDown, "local://node-2", ""), await StateAsync("node-2", "local://node-2"));
        await File.WriteAllTextAsync(file, "instances: []");
        Assert.Equal(InstanceState.Deleted, (await StateAsync("node-1", "local://node-1")).State);
        Assert.Equal(InstanceState.Foreign, (await StateAsync("node-1", "")).State);
        await File.WriteAllTextAsync(file, "");
        Assert.Equal(InstanceState.Foreign, (await StateAsync("node-1", "local://node-1")).State);
        File.Delete(file);

        async Task<(InstanceState State, string Id, string Zone)> StateAsync(string name, string id)
        {
            var instance = await cloud.GetAsync(new CloudNode(name, id, ""), CancellationToken.None);
            return (instance.State, instance.ProviderId, instance.Zone);
        }
    }
}
