using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Scheduler.Tests.Devices;

public sealed class DeviceSchedulingTests : DeviceCluster
{
    [Fact]
    public async Task A_pod_waits_quietly_for_the_claim_from_its_template_and_goes_to_the_device()
    {
        PutCards("node-2", 1);
        PutPod("trainer", "resourceClaims: [{name: card, resourceClaimTemplateName: one-card}]",
            "resourceClaimStatuses: [{name: card, resourceClaimName: trainer-card}]");
        PutPod("without", "");
        StartScheduler();
        await NodeOfAsync("without");
        PutClaim("trainer-card", metadata: "ownerReferences: [{apiVersion: v1, kind: Pod, name: trainer, uid: trainer, controller: true}]");
        await EventAsync("Successfully assigned default/trainer to node-2");
        Assert.Equal(["node-2/card-0"], DevicesOf(Claim("trainer-card")));
        Assert.All(Cluster.Events, e => Assert.StartsWith("Successfully", e));
        AssertSoundHistory();
    }

    [Fact]
    public async Task Events_name_what_is_missing_and_the_pods_are_retried_when_it_appears()
    {
        PutCards("node-1", 2);
        PutUser("no-claim", "late");
        PutClaim("of-class", "exactly: {deviceClassName: other}");
        PutUser("no-class", "of-class");
        PutClaim("three", "exactly: {deviceClassName: card, count: 3}");
        PutUser("no-devices", "three");
        StartScheduler();
        await EventAsync("resourceclaim \"late\" not found");
        await EventAsync("request card: device class other does not exist");
        await EventAsync("cannot allocate all claims (");
        PutClaim("late");
        await NodeOfAsync("no-claim");
        PutClass("other");
        await NodeOfAsync("no-class");
        PutCards("node-3", 3);
        Assert.Equal("node-3", await NodeOfAsync("no-devices"));
    }

    [Fact]
    public async Task Pods_share_a_claim_up_to_the_limit_of_consumers()
    {
        PutCards("node-3", 2);
        PutPodAndClaim("shared");
        StartScheduler();
        await NodeOfAsync("shared");
        SetConsumers(DeviceClaims.MaxConsumers - 8);
        for (var i = 0; i < 9; i++) PutUser($"p{i}", "shared");
        await EventAsync("0/3 nodes are available: resourceclaim in use.");
        await UntilAsync(() => Cluster.Placed() == 9);
        Assert.Equal(DeviceClaims.MaxConsumers, Claim("shared").Status!.ReservedFor!.Count);
        SetConsumers(1);
        for (var i = 0; i < 9; i++) Assert.Equal("node-3", await NodeOfAsync($"p{i}"));

        void SetConsumers(int count) => ChangeStatus("shared", s => s with
        {
            ReservedFor = [.. Enumerable.Range(0, count).Select(i => new ResourceClaimConsumerReference { Uid = $"other-{i}" })],
        });
    }

    [Fact]
    public async Task The_node_with_the_preferred_alternative_wins_over_emptier_ones()
    {
        foreach (var (node, count) in new[] { ("node-1", 1), ("node-2", 2), ("node-3", 1) }) PutCards(node, count);
        Cluster.Put(Pods, Make.Pod("there", cpu: "500m", node: "node-2"));
        PutClaim("c", "firstAvailable: [{name: two, deviceClassName: card, count: 2}, {name: one, deviceClassName: card}]");
        PutUser("p", "c");
        StartScheduler();
        Assert.Equal("node-2", await NodeOfAsync("p"));
    }

    [Theory]
    [InlineData("Attached", "node-1")]
    [InlineData("Broken", "node-2")]
    public async Task A_pod_waits_for_binding_conditions_and_gets_another_device_if_they_fail(string condition, string node)
    {
        PutCards("node-1", 1, "bindingConditions: [Attached], bindingFailureConditions: [Broken]");
        PutPodAndClaim("p");
        StartScheduler();
        await EventAsync("waiting for binding conditions for device on node node-1");
        Assert.Null(Cluster.NodeOf("p"));
        PutCards("node-1", 0);
        PutCards("node-2", 1);
        var device = Parse<AllocatedDeviceStatus>(
            $$"""{driver: card.example.com, pool: node-1, device: card-0, conditions: [{type: {{condition}}, status: "True"}]}""");
        ChangeStatus("p", s => s with { Devices = [device] });
        Assert.Equal(node, await NodeOfAsync("p"));
        Assert.Equal([$"{node}/card-0"], DevicesOf(Claim("p")));
    }

    [Fact]
    public async Task Extended_resources_get_a_claim_in_which_init_containers_borrow_devices()
    {
        PutCards("node-2", 4);
        PutPod("p", $"initContainers: [{Asking("side", 1, "restartPolicy: Always")}, {Asking("small", 2)}, {Asking("large", 3)}], "
            + $"containers: [{Asking("main", 1)}]");
        StartScheduler();
        Assert.Equal("node-2", await NodeOfAsync("p"));
        var status = ApiJson.FromDocument<Pod>(Cluster.Get($"{Pods}/p")!).Status!.ExtendedResourceClaimStatus!;
        Assert.Equal(
            ["side container-0-request-0", "main container-3-request-0", "small container-3-request-0", "small container-2-request-0",
                "large container-3-request-0", "large container-2-request-0"],
            status.RequestMappings.Select(m => $"{m.ContainerName} {m.RequestName}"));
        Assert.Equal(4, DevicesOf(Claim(status.ResourceClaimName)).Length);
    }

    [Fact]
    public async Task A_node_that_has_the_extended_resource_itself_needs_no_claim()
    {
        var amounts = Make.Amounts(("pods", "9"), ("example.com/card", "1"));
        Cluster.Put("/api/v1/nodes", Make.Node("plugin") with { Status = new NodeStatus { Allocatable = amounts } });
        foreach (var pod in new[] { "a", "b" }) PutPod(pod, $"containers: [{Asking("c", 1)}]");
        StartScheduler();
        await EventAsync(" to plugin");
        await EventAsync("1 Insufficient example.com/card");
        Assert.DoesNotContain(Cluster.History, h => h.Path.StartsWith(Claims, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("MostAllocated", "node-1")]
    [InlineData("LeastAllocated", "node-3")]
    public async Task The_scoring_strategy_counts_the_devices_behind_an_extended_resource(string type, string node)
    {
        for (var i = 1; i <= 3; i++) PutCards($"node-{i}", i);
        PutPod("p", $"containers: [{Asking("c", 1)}]");
        StartScheduler(
            $$"""{name: NodeResourcesFit, args: {scoringStrategy: {type: {{type}}, resources: [{name: example.com/card}]} } }""");
        Assert.Equal(node, await NodeOfAsync("p"));
    }

    [Theory]
    [InlineData(403)]
    [InlineData(404)]
    public async Task Without_the_api_group_only_pods_with_claims_wait(int code)
    {
        Cluster.Fault = (request, _) => request.Contains("resource.k8s.io", StringComparison.Ordinal) ? code : null;
        PutCards("node-1", 1);
        PutPodAndClaim("with");
        PutPod("without", "");
        StartScheduler();
        await NodeOfAsync("without");
        await EventAsync("the scheduler cannot read resource.k8s.io");
        Cluster.Fault = (_, _) => null;
        Assert.Equal("node-1", await NodeOfAsync("with"));
    }

    private static string Asking(string name, int cards, string more = "") =>
        $$"""{name: {{name}}, resources: {requests: {example.com/card: "{{cards}}"} }, {{more}} }""";

    private void ChangeStatus(string claim, Func<ResourceClaimStatus, ResourceClaimStatus> change) =>
        Cluster.Put(Claims, Claim(claim) with { Status = change(Claim(claim).Status!) });
}
