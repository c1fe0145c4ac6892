using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using static MiniKube.Scheduler.Tests.Placement.Place;

namespace MiniKube.Scheduler.Tests.Placement;

public sealed class SpreadTests
{
    private readonly PodTopologySpread _plugin = Plugin();

    [Fact]
    public void A_node_that_lacks_one_of_the_keys_is_in_no_domain() =>
        Assert.Equal("a", Feasible(_plugin, App("web", null, Even(), Even(Rack)), Node("a", "1", "x", App("web")), Node("b", "2")));

    [Theory]
    [InlineData("web", "b")]
    [InlineData("other", "a b")]
    public void A_pod_adds_to_the_skew_only_if_its_constraint_selects_it(string app, string nodes) =>
        Assert.Equal(nodes, Feasible(_plugin, App(app, null, Even()), Node("a", "1", pods: App("web")), Node("b", "2")));

    [Theory]
    [InlineData(null, "a b")]
    [InlineData("Ignore", "b")]
    public void Zones_that_the_node_selector_excludes_count_only_on_request(string? policy, string nodes)
    {
        var pod = App("web", null, Even() with { NodeAffinityPolicy = policy });
        pod = pod with { Spec = pod.Spec! with { NodeSelector = new Dictionary<string, string> { [Zone] = "1" } } };
        Assert.Equal(nodes, Feasible(_plugin, pod, Node("a", "1", pods: App("web")), Node("b", "2")));
    }

    [Theory]
    [InlineData(null, "b")]
    [InlineData("Honor", "a b")]
    public void Tainted_zones_are_left_out_only_on_request(string? policy, string nodes)
    {
        var tainted = Make.Info(Make.Node("b", taints: [new Taint { Key = "k", Effect = "NoSchedule" }], labels: new() { [Zone] = "2" }));
        var pod = App("web", null, Even() with { NodeTaintsPolicy = policy });
        Assert.Equal(nodes, Feasible(_plugin, pod, Node("a", "1", pods: App("web")), tainted));
        Assert.Equal("c", Feasible(_plugin, pod, Node("a", "1", pods: App("web")), Node("c", "3")));
    }

    [Fact]
    public void A_pod_that_can_use_no_zone_fits_the_constraint()
    {
        var pod = App("web", null, Even());
        pod = pod with { Spec = pod.Spec! with { NodeSelector = new Dictionary<string, string> { [Zone] = "9" } } };
        Assert.Equal("a", Feasible(_plugin, pod, Node("a", "1")));
    }

    [Fact]
    public void Preemption_must_remove_enough_pods_to_restore_the_skew()
    {
        var (first, second) = (App("web"), App("web"));
        var node = Node("a", "1", pods: [first, second, App("web")]);
        var fits = Filter(_plugin, App("web", null, Even()), node, Node("b", "2", pods: App("web")));
        Assert.Equal((false, true), (fits(node.Without(first.Uid)), fits(node.Without(first.Uid).Without(second.Uid))));
    }

    [Fact]
    public void A_nominated_pod_raises_the_minimum_of_the_emptiest_zone()
    {
        var node = Node("a", "1");
        var fits = Filter(_plugin, App("web", null, Even()), node, Node("b", "2", pods: App("web")));
        Assert.True(fits(node.With(Make.Info(App("web")))));
    }

    [Theory]
    [InlineData(1, new long[] { 0, 60, 100, 0 })]
    [InlineData(2, new long[] { 16, 66, 100, 0 })]
    public void A_soft_constraint_scores_by_the_pods_in_the_zone(int maxSkew, long[] scores) =>
        Assert.Equal(scores, Scores(_plugin, App("web", null, Even() with { WhenUnsatisfiable = "ScheduleAnyway", MaxSkew = maxSkew }),
            Node("a", "1", pods: [App("web"), App("web"), App("web")]), Node("b", "2", pods: App("web")), Node("c", "3"), Node("d")));

    [Fact]
    public void Replicas_without_constraints_are_scored_by_their_node_and_zone() =>
        Assert.Equal([60, 93, 100], Scores(_plugin, Replica(),
            Node("a", "1", pods: [Replica(), Replica(), Replica()]), Node("b", "1"), Node("c", "2", pods: Replica())));

    [Fact]
    public void Replicas_on_a_node_that_does_not_fit_count_for_its_zone()
    {
        var (plugin, state, pod) = (_plugin, new CycleState(), Make.Info(Replica()));
        NodeInfo[] fitting = [Node("b", "1"), Node("c", "2")];
        plugin.PreScore(state, pod, fitting, new ClusterSnapshot([Node("a", "1", pods: [Replica(), Replica()]), .. fitting]));
        long[] scores = [.. fitting.Select(n => plugin.Score(state, pod, n))];
        plugin.Normalize(state, pod, scores);
        Assert.Equal([66, 100], scores);
    }

    [Fact]
    public void Pods_behind_a_service_are_spread_without_a_controller() =>
        Assert.Equal([66, 100], Scores(_plugin, App("db"), Node("a", "1", pods: App("db")), Node("b", "2")));

    private static PodTopologySpread Plugin()
    {
        var sets = new ObjectCache<KeptSelector<ReplicaSet>>();
        sets.Set(new(new() { Namespace = "default", Name = "web" }, Selecting("web")));
        var services = new ObjectCache<KeptSelector<Service>>();
        services.Set(new(new() { Namespace = "default", Name = "db" }, Selecting("db")));
        return new PodTopologySpread(SpreadArguments.Default, new PodSelectors { ReplicaSets = sets, Services = services });
    }

    private static Pod Replica()
    {
        var pod = App("web");
        var owner = new OwnerReference { ApiVersion = "apps/v1", Kind = "ReplicaSet", Name = "web", Uid = "rs", Controller = true };
        return pod with { Metadata = pod.Metadata! with { OwnerReferences = [owner] } };
    }
}
