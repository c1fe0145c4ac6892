using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.ControlPlane.ControllerManager.Controllers.LegacyEndpoints;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.EndpointSlices;

public sealed class EndpointSlicePlanTests
{
    private static Service Service(IntOrString? target = null, bool publishNotReady = false) => new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "web", Uid = "svc", CreationTimestamp = Now },
        Spec = new ServiceSpec
        {
            ClusterIP = "10.96.0.1",
            Selector = App,
            PublishNotReadyAddresses = publishNotReady ? true : null,
            Ports = [new ServicePort { Name = "http", Port = 80, TargetPort = target ?? "http", Protocol = "TCP" }],
        },
    };

    private static EndpointSlicePlan Plan(Service service, IEnumerable<Pod> pods, IReadOnlyCollection<EndpointSlice>? existing = null,
        int max = 100) =>
            EndpointSlicePlan.For(service, pods, node => "zone-" + node, existing ?? [], max);

    private static List<EndpointSlice> Stored(EndpointSlicePlan plan) =>
        [.. plan.Create.Select((s, i) => s with { Metadata = s.Metadata! with { Name = "web-" + i } })];

    [Fact]
    public void AnEmptyZoneIsNoZone()
    {
        var service = Service() with { Spec = Service().Spec! with { TrafficDistribution = "PreferSameZone" } };
        Assert.Null(EndpointSlicePlan.For(service, [Pod("a", ip: "10.0.0.1")], _ => "", [], 100).Create[0].Endpoints![0].Hints);
    }

    [Fact]
    public void EveryServingPodIsAnEndpointWithItsConditions()
    {
        var plan = Plan(Service(),
            [Pod("a", ip: "10.0.0.1"), Pod("b", ready: false, ip: "10.0.0.2"), Pod("c", ip: "10.0.0.3").Deleting(),
                Pod("d", phase: "Failed", ip: "10.0.0.4"), Pod("e")]);
        var slice = Assert.Single(plan.Create);
        Assert.Equal(8080, Assert.Single(slice.Ports!).Port);
        Assert.Equal(("web", "endpointslice-controller.k8s.io"),
            (slice.Metadata!.Labels!["kubernetes.io/service-name"], slice.Metadata.Labels["endpointslice.kubernetes.io/managed-by"]));
        Assert.Equal(
            ["10.0.0.1 True True False", "10.0.0.2 False False False", "10.0.0.3 False True True"],
            slice.Endpoints!.Select(e => $"{e.Addresses[0]} {e.Conditions!.Ready} {e.Conditions.Serving} {e.Conditions.Terminating}"));
        Assert.Equal(("node-1", "zone-node-1", "a"),
            (slice.Endpoints![0].NodeName, slice.Endpoints[0].Zone, slice.Endpoints[0].TargetRef!.Name));
    }

    [Theory]
    [InlineData(null, "", "")]
    [InlineData("PreferSameZone", "zone-node-1", "")]
    [InlineData("PreferSameNode", "zone-node-1", "node-1")]
    public void HintsSayWhichClientsAreNear(string? distribution, string zone, string node)
    {
        var service = Service();
        service = service with { Spec = service.Spec! with { TrafficDistribution = distribution } };
        var slices = Stored(Plan(service, [Pod("a", ip: "10.0.0.1")]));
        var hints = slices[0].Endpoints![0].Hints;
        Assert.Equal((zone, node), (hints?.ForZones?[0].Name ?? "", hints?.ForNodes?[0].Name ?? ""));
        Assert.Equal(distribution is null ? 0 : 1, Plan(Service(), [Pod("a", ip: "10.0.0.1")], slices).Update.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AnEndpointHasHintsIfItIsPublishedAsReady(bool publishNotReady)
    {
        var service = Service(publishNotReady: publishNotReady);
        service = service with { Spec = service.Spec! with { TrafficDistribution = "PreferSameZone" } };
        var plan = Plan(service, [Pod("a", ready: false, ip: "10.0.0.1")]);
        Assert.Equal(publishNotReady, plan.Create[0].Endpoints![0].Hints is not null);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("169.254.169.254")]
    [InlineData("0.0.0.0")]
    [InlineData("fe80::1")]
    public void AnAddressThatCannotBeAnEndpointIsLeftOutAndTheOthersStay(string ip)
    {
        Pod[] pods = [Pod("a", ip: "10.0.0.1"), Pod("b", ip: ip)];
        Assert.Equal(["10.0.0.1"], Assert.Single(Plan(Service(), pods).Create).Endpoints!.SelectMany(e => e.Addresses));
        Assert.Equal(["10.0.0.1"], Assert.Single(EndpointsPlan.For(Service(), pods, null)!.Subsets!).Addresses!.Select(a => a.Ip));
    }

    [Fact]
    public void NothingChangedMeansNothingWritten()
    {
        Pod[] pods = [Pod("a", ip: "10.0.0.1"), Pod("b", ip: "10.0.0.2")];
        var plan = Plan(Service(), pods, Stored(Plan(Service(), pods)));
        Assert.Equal((0, 0, 0), (plan.Create.Count, plan.Update.Count, plan.Delete.Count));
    }

    [Fact]
    public void SlicesOfAnEarlierServiceOfTheSameNameAreReplaced()
    {
        Pod[] pods = [Pod("a", ip: "10.0.0.1")];
        var earlier = Stored(Plan(Service() with { Metadata = Service().Metadata! with { Uid = "earlier" } }, pods))[0];
        var orphan = earlier with { Metadata = earlier.Metadata! with { Name = "orphan", OwnerReferences = null } };
        var plan = Plan(Service(), pods, [earlier, orphan]);
        Assert.Equal("svc", Assert.Single(plan.Create).ControllerRef?.Uid);
        Assert.Empty(plan.Update);
        Assert.Equal([earlier, orphan], plan.Delete);
    }

    [Fact]
    public void OneChangedPodCostsOneSlice()
    {
        var pods = Enumerable.Range(1, 10).Select(i => Pod($"p{i:00}", ip: $"10.0.0.{i}")).ToList();
        var existing = Stored(Plan(Service(), pods, max: 4));
        Assert.Equal(3, existing.Count);
        pods[5] = Pod("p06", ready: false, ip: "10.0.0.6");
        var plan = Plan(Service(), pods, existing, max: 4);
        Assert.Equal((0, 1, 0), (plan.Create.Count, plan.Update.Count, plan.Delete.Count));
        pods.Add(Pod("p11", ip: "10.0.0.11"));
        plan = Plan(Service(), pods, existing, max: 4);
        Assert.Equal((0, 2, 0), (plan.Create.Count, plan.Update.Count, plan.Delete.Count));
    }

    [Fact]
    public void AnUpdateHasATriggerTimeOnlyIfReadinessHasChanged()
    {
        var slices = Stored(Plan(Service(), []));
        Assert.Contains("endpoints.kubernetes.io/last-change-trigger-time", slices[0].Annotations);
        var ready = Assert.Single(Plan(Service(), [Pod("a", ip: "10.0.0.1")], slices).Update);
        Assert.Equal(new Time(Now.AddMinutes(-5)).ToString(), Assert.Single(ready.Annotations).Value);
        Assert.Empty(Assert.Single(Plan(Service(), [], [ready]).Update).Annotations);
    }

    [Fact]
    public void ServiceWithoutPodsKeepsOneEmptySlice()
    {
        var placeholder = Assert.Single(Plan(Service(), []).Create);
        Assert.Empty(placeholder.Endpoints!);
        Pod[] pods = [Pod("a", ip: "10.0.0.1")];
        var emptied = Plan(Service(), [], Stored(Plan(Service(), pods)));
        Assert.Equal((0, 1, 0), (emptied.Create.Count, emptied.Update.Count, emptied.Delete.Count));
        Assert.Empty(emptied.Update[0].Endpoints!);
        var again = Plan(Service(), [], [emptied.Update[0]]);
        Assert.Equal((0, 0, 0), (again.Create.Count, again.Update.Count, again.Delete.Count));
    }

    [Fact]
    public void PublishNotReadyAddressesMakesAllReady() =>
        Assert.All(Plan(Service(publishNotReady: true), [Pod("b", ready: false, ip: "10.0.0.2")]).Create[0].Endpoints!,
            e => Assert.True(e.Conditions!.Ready));

    [Fact]
    public void EndpointsObjectSeparatesReadyFromNotReadyAndSettles()
    {
        Pod[] pods = [Pod("a", ip: "10.0.0.1"), Pod("b", ready: false, ip: "10.0.0.2"), Pod("c", ip: "10.0.0.3").Deleting()];
        var endpoints = EndpointsPlan.For(Service(), pods, null)!;
        var subset = Assert.Single(endpoints.Subsets!);
        Assert.Equal("10.0.0.1", Assert.Single(subset.Addresses!).Ip);
        Assert.Equal("10.0.0.2", Assert.Single(subset.NotReadyAddresses!).Ip);
        Assert.Null(EndpointsPlan.For(Service(), pods, endpoints));
    }

    [Fact]
    public void TruncationLeavesNoSubsetWithoutAddresses()
    {
        var pods = Enumerable.Range(0, 1000).Select(i => Pod($"p{i}", ip: $"10.0.{i / 250}.{(i % 250) + 1}"));
        var container = new Container { Name = "c", Ports = [new ContainerPort { Name = "http", ContainerPortValue = 9090 }] };
        var other = WholePod("other", ip: "10.1.0.1") with { Spec = new PodSpec { Containers = [container] } };
        Assert.Equal(1000, Assert.Single(EndpointsPlan.For(Service(), [.. pods, other], null)!.Subsets!).Addresses!.Count);
    }

    [Fact]
    public void EachFamilyOfAServiceHasItsOwnSlices()
    {
        static Service Of(params string[] families) => Service(8080) with { Spec = Service(8080).Spec! with { IpFamilies = families } };
        Pod[] pods = [new() { Status = new() { PodIP = "10.244.0.2", PodIPs = [new() { Ip = "10.244.0.2" }, new() { Ip = "fd00::2" }] } }];
        var slices = Stored(Plan(Of("IPv6", "IPv4"), pods));
        Assert.Equal([("IPv6", "fd00::2"), ("IPv4", "10.244.0.2")], slices.Select(s => (s.AddressType, s.Endpoints![0].Addresses[0])));
        Assert.Equal("fd00::2", EndpointsPlan.For(Of("IPv6", "IPv4"), pods, null)!.Subsets![0].NotReadyAddresses![0].Ip);

        var downgrade = Plan(Of("IPv6"), pods, slices);
        Assert.Equal((0, 0, "IPv4"), (downgrade.Create.Count, downgrade.Update.Count, Assert.Single(downgrade.Delete).AddressType));
    }
}
