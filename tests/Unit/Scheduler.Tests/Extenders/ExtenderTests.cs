using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests.Extenders;

public sealed class ExtenderTests : IAsyncLifetime
{
    private const string FilterByName = "filterVerb: f, nodeCacheCapable: true";
    private FakeExtender _server = null!;

    public async ValueTask InitializeAsync() => _server = await FakeExtender.StartAsync();

    public async ValueTask DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task An_extender_is_asked_through_a_slow_link()
    {
        await using var link = SlowLink.To(new Uri(_server.Url));
        _server.Responses["f"] = """{"NodeNames": ["b"]}""";
        var extender = $"{{urlPrefix: '{link.Through(new Uri(_server.Url))}', {FilterByName}, httpTimeout: 1m}}";
        using var world = new World(FakeExtender.Read(extender)).Nodes(Make.Node("a"), Make.Node("b"));

        Assert.Equal("b", await world.ScheduleAsync(Make.Pod("p")));
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Fact]
    public async Task Each_filter_gets_the_nodes_that_are_left_and_ignorable_ones_come_last()
    {
        _server.Responses["f"] = """{"nodenames": ["b", "c"]}""";
        _server.Responses["g"] = """{"Nodes": {"items": [{"metadata": {"name": "c"}}]}, "NodeNames": null, "Error": ""}""";
        using var world = WorldWith("filterVerb: g, ignorable: true", FilterByName).Nodes(Make.Node("c"), Make.Node("d", cordoned: true));
        Assert.Equal("c", await world.ScheduleAsync(Make.Pod("p")));
        Assert.EndsWith(""","Nodes":null,"NodeNames":["a","b","c"]}""", _server.Requests["f"].ToJsonString());
        Assert.Equal(["b", "c"], _server.Requests["g"]["Nodes"]!["items"]!.AsArray().Select(n => (string?)n!["metadata"]!["name"]));
    }

    [Fact]
    public async Task A_rejected_pod_shows_the_reasons_preempts_nothing_and_is_retried_when_a_node_is_annotated()
    {
        _server.Responses["f"] = """{"FailedNodes": {"a": "busy", "b": "busy"}, "FailedAndUnresolvableNodes": {"b": "old"}}""";
        using var world = WorldWith(FilterByName);
        world.Watch.PodAdded(Make.Pod("low", node: "a"));
        Assert.Null(await world.ScheduleAsync(Make.Pod("p", priority: 9)));
        Assert.Equal("0/2 nodes are available: 1 busy, 1 old. preemption: 0/2 nodes are available: "
            + "1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling.", world.Statuses[0].Message);
        Assert.Equal(1, world.Queue.Count(QueuePlace.Unschedulable));
        var (node, annotations) = (Make.Node("a"), new Dictionary<string, string> { ["free"] = "1" });
        world.Watch.NodeUpdated(node, node with { Metadata = node.Metadata! with { Annotations = annotations } });
        Assert.Equal(0, world.Queue.Count(QueuePlace.Unschedulable));
    }

    [Fact]
    public async Task A_nominated_node_has_to_pass_the_filter_too()
    {
        _server.Responses["f"] = """{"NodeNames": ["b"]}""";
        using var world = WorldWith(FilterByName);
        Assert.Equal("b", await world.ScheduleAsync(Make.Pod("p") with { Status = new PodStatus { NominatedNodeName = "a" } }));
    }

    [Theory]
    [InlineData(FilterByName, """{"Error": "no license"}""", "no license")]
    [InlineData(FilterByName, """{"NodeNames": ["z"]}""", "claims a filtered node \"z\"")]
    [InlineData(FilterByName, "<html>", "the response is not the expected JSON")]
    [InlineData("filterVerb: missing", "", "/missing, code 404")]
    [InlineData("filterVerb: hang, httpTimeout: 20ms", "", "context deadline exceeded")]
    [InlineData("bindVerb: f", """{"Error": "no license"}""", "no license")]
    public async Task A_failure_stops_the_pod_unless_the_extender_is_ignorable(string extender, string response, string message)
    {
        _server.Responses["f"] = response;
        using World strict = WorldWith(extender), lenient = WorldWith($"{extender}, ignorable: true");
        Assert.Null(await strict.ScheduleAsync(Make.Pod("p")));
        Assert.Equal("SchedulerError", strict.Statuses[0].Reason);
        Assert.Contains(message, strict.Statuses[0].Message);
        Assert.NotNull(await lenient.ScheduleAsync(Make.Pod("p")));
    }

    [Theory]
    [InlineData(1, "a")]
    [InlineData(20, "b")]
    public async Task Weighted_scores_are_added_to_those_of_the_plugins_and_a_failure_gives_none(int weight, string node)
    {
        _server.Responses["p"] = """[{"Host": "b", "Score": 1}, {"Host": "unknown", "Score": 10}]""";
        using var world = WorldWith($"prioritizeVerb: p, weight: {weight}", "prioritizeVerb: missing, weight: 1");
        world.Watch.PodAdded(Make.Pod("large", cpu: "2", memory: "4Gi", node: "b"));
        Assert.Equal(node, await world.ScheduleAsync(Make.Pod("p")));
    }

    [Fact]
    public async Task An_extender_binds_only_pods_with_its_resource_which_nodes_need_not_have()
    {
        _server.Responses["b"] = "{}";
        using var world = WorldWith("bindVerb: b, managedResources: [{name: example.com/gpu, ignoredByScheduler: true}]");
        Assert.NotNull(await world.ScheduleAsync(Make.Pod("plain")));
        Assert.Empty(_server.Requests);
        world.Watch.NodeDeleted(Make.Node("b"));
        var pod = Make.Pod("p");
        Container init = new() { Name = "i", Resources = new() { Requests = Make.Amounts(("example.com/gpu", "1")) } };
        Assert.Null(await world.ScheduleAsync(pod with { Spec = pod.Spec! with { InitContainers = [init] } }));
        Assert.Equal($$"""{"PodName":"p","PodNamespace":"default","PodUID":"{{pod.Uid}}","Node":"a"}""",
            _server.Requests["b"].ToJsonString());
        Assert.Contains("Normal Scheduled: Successfully assigned default/p to a", world.Messages);
    }

    [Theory]
    [InlineData("""{"b": {"Pods": [{"UID": "$B"}]}}""", false, "on-b", "Insufficient cpu")]
    [InlineData("""{"a": null, "b": {"Pods": [{"UID": "$B"}]}}""", true, "on-b", "Insufficient cpu")]
    [InlineData("""{"a": {"Pods": [{"UID": "$B"}]}}""", true, "on-a", "Insufficient cpu")]
    [InlineData("""{"a": {"Pods": [{"UID": "$B"}]}}""", false, null, "but the pod is not found on that node")]
    [InlineData("""{"a": {}}""", false, null, "expected at least one victim pod on node \"a\"")]
    [InlineData("{}", false, null, "no candidate node for preemption")]
    public async Task An_extender_chooses_the_victims(string victims, bool ignorable, string? evicted, string message)
    {
        using var world = WorldWith($"preemptVerb: p, nodeCacheCapable: true, ignorable: {ignorable}");
        var onB = Make.Pod("on-b", cpu: "4", priority: 1, node: "b");
        world.Watch.PodAdded(Make.Pod("on-a", cpu: "4", node: "a"));
        world.Watch.PodAdded(onB);
        _server.Responses["p"] = $"{{\"NodeNameToMetaVictims\": {victims.Replace("$B", onB.Uid)}}}";
        await world.ScheduleAsync(Make.Pod("p", cpu: "4", priority: 9));
        Assert.Equal($$"""{"Pods":[{"UID":"{{onB.Uid}}"}],"NumPDBViolations":0}""",
            _server.Requests["p"]["NodeNameToMetaVictims"]!["b"]!.ToJsonString());
        Assert.Equal(evicted, world.Evicted.SingleOrDefault());
        Assert.Contains(message, world.Statuses[0].Message);
    }

    private World WorldWith(params string[] extenders)
    {
        var all = extenders.Select(e => $"{{urlPrefix: '{_server.Url}/', {e}{(e.Contains("httpTimeout") ? "" : ", httpTimeout: 1m")}}}");
        return new World(FakeExtender.Read(string.Join(", ", all))).Nodes(Make.Node("a"), Make.Node("b"));
    }
}
