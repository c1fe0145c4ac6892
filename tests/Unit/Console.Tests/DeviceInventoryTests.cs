using System.Text;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Console.Tests;

public sealed class DeviceInventoryTests
{
    private readonly ObjectInventory _inventory = new();

    [Theory]
    [InlineData("d/p/a")]
    [InlineData("k8s.d/gpu=1234-a")]
    public void Devices_of_the_newest_slices_have_their_health_and_holders(string reportedId)
    {
        AddNode("");
        AddSlice(1, "{'name': 'old'}");
        AddSlice(2, "{'name': 'a'}, {'name': 'b', 'taints': [{'key': 'hot', 'effect': 'NoSchedule'}]}, {'name': 'c'}");
        AddPod("web", "'claims': [{'name': 'c'}]", "claim:c", reportedId);
        var claim = ClaimedDevice.Of(Parse<ResourceClaim>("""
            {'metadata': {'namespace': 'ns'}, 'status': {'reservedFor': [{'name': 'web'}], 'allocation': {'devices': {'results':
              [{'driver': 'd', 'pool': 'p', 'device': 'a'}, {'driver': 'd', 'pool': 'p', 'device': 'c', 'adminAccess': true}]}}}}
            """));
        _inventory.Devices.Change(null, claim);

        Assert.Equal((3, 1, 2), (Group().Count, Group().Used, Group().Unavailable));
        Assert.Equal([new("a", "unhealthy", "ns/web"), new("b", "tainted: hot", ""), new DeviceView("c", "", "")], Group().Devices);
        _inventory.Devices.Change(claim, null);
        Assert.Equal(0, Group().Used);
    }

    [Fact]
    public void An_extended_resource_has_the_pods_that_request_it()
    {
        AddNode("'capacity': {'cpu': '2', 'a.b/gpu': '8'}, 'allocatable': {'a.b/gpu': '7'}");
        AddPod("web", "'limits': {'a.b/gpu': '1'}, 'requests': {'a.b/gpu': '1'}", "a.b/gpu", "gpu-0");
        AddPod("db", "'limits': {'a.b/gpu': '2'}, 'requests': {'a.b/gpu': '2'}", "other", "x");

        Assert.Equal((8, 3, 1), (Group().Count, Group().Used, Group().Unavailable));
        Assert.Equal([new("2 ×", "", "ns/db"), new DeviceView("gpu-0", "unhealthy", "ns/web")], Group().Devices);
    }

    private static T Parse<T>(string json) => ApiJson.Deserialize<T>(Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    [Fact]
    public void The_list_has_the_devices_that_the_card_leaves_out()
    {
        _inventory.Change(null, new NodeView("n", "True", false, ""));
        AddSlice(1, string.Join(", ", Enumerable.Range(0, 70).Select(n => $"{{'name': 'gpu-{n}'}}")));

        Assert.Equal((64, true), (Group().Devices.Count, _inventory.View().Nodes[0].HasMoreDevices));
        Assert.Equal(70, ObjectLists.Find(_inventory, [], "devices", "node:n", 0)!.Count);
    }

    private DeviceGroup Group() => Assert.Single(_inventory.View().Nodes[0].Devices!);

    private void AddNode(string status) =>
        _inventory.Change(null, NodeView.Of(Parse<Node>($$"""{'metadata': {'name': 'n'}, 'status': { {{status}} } }""")));

    private void AddSlice(int turn, string devices) => _inventory.Devices.Change(null, PublishedDevice.Of(Parse<ResourceSlice>(
        $$"""{'spec': {'driver': 'd', 'nodeName': 'n', 'pool': {'name': 'p', 'generation': {{turn}} }, 'devices': [{{devices}}]} }""")));

    private void AddPod(string name, string resources, string resource, string id) => _inventory.Change(null, PodView.Of(Parse<Pod>($$"""
        {'metadata': {'namespace': 'ns', 'name': '{{name}}'}, 'spec': {'nodeName': 'n', 'containers': [{'resources': { {{resources}} } }]},
         'status': {'containerStatuses':
           [{'allocatedResourcesStatus': [{'name': '{{resource}}', 'resources': [{'resourceID': '{{id}}', 'health': 'Unhealthy'}]}]}]} }
        """)));
}
