using MiniKube.ControlPlane.Scheduler.Plugins.InterPodAffinity;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.Scheduler.Tests.Placement.Place;

namespace MiniKube.Scheduler.Tests.Placement;

public sealed class PodAffinityTests
{
    [Fact]
    public void A_pod_needs_its_partner_in_the_domain_of_every_term() =>
        Assert.Equal("a b", Feasible(Plugin(), App("web", Near(Term("db"), Term("db", Rack))),
            Node("a", "1", "x", App("db")), Node("b", "1", "x"), Node("c", "1", "y"), Node("d", "2", "z", App("other"))));

    [Fact]
    public void One_pod_must_match_all_terms() =>
        Assert.Equal("", Feasible(Plugin(), App("web", Near(Term("db"), Term("web"))), Node("a", "1", pods: [App("db"), App("web")])));

    [Fact]
    public void The_first_pod_of_a_group_needs_a_node_with_all_topology_keys() =>
        Assert.Equal("a", Feasible(Plugin(), App("web", Near(Term("web"), Term("web", Rack))), Node("a", "1", "x"), Node("b", "1")));

    [Fact]
    public void Preemption_cannot_remove_the_partner_of_a_pod()
    {
        var (partner, other) = (App("db"), App("other"));
        var node = Node("a", "1", pods: [partner, other, App("third")]);
        var fits = Filter(Plugin(), App("web", Near(Term("db"))), node);
        Assert.Equal((false, true), (fits(node.Without(partner.Uid)), fits(node.Without(other.Uid))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Preemption_must_remove_all_pods_that_conflict(bool ownRule)
    {
        var theirs = ownRule ? null : AwayFrom(Term("web"));
        var (first, second, other) = (App("db", theirs), App("db", theirs), App("other"));
        var node = Node("a", "1", pods: [first, second, other]);
        var fits = Filter(Plugin(), App("web", ownRule ? AwayFrom(Term("db")) : null), node);
        Assert.False(fits(node.Without(other.Uid)));
        Assert.False(fits(node.Without(first.Uid)));
        Assert.True(fits(node.Without(first.Uid).Without(second.Uid)));
    }

    [Fact]
    public void Anti_affinity_does_not_apply_to_a_node_without_its_key() =>
        Assert.Equal("a b", Feasible(Plugin(), App("web", AwayFrom(Term("db"))), Node("a", pods: App("db")), Node("b")));

    [Theory]
    [InlineData("web", false)]
    [InlineData("other", true)]
    public void A_nominated_pod_keeps_away_only_the_pods_that_it_avoids(string avoided, bool fits)
    {
        var node = Node("a", "1", pods: App("db", Near(Term("db"))));
        var filter = Filter(Plugin(), App("web", AwayFrom(Term("cache"))), node);
        Assert.Equal(fits, filter(node.With(Make.Info(App("nominated", AwayFrom(Term(avoided)))))));
    }

    [Theory]
    [InlineData(10, false, new long[] { 100, 60, 0, 40 })]
    [InlineData(0, false, new long[] { 100, 40, 0, 40 })]
    [InlineData(10, true, new long[0])]
    public void The_terms_of_running_pods_attract_and_repel(int hardWeight, bool ignored, long[] scores)
    {
        var attracts = new Affinity { PodAffinity = new() { PreferredDuringSchedulingIgnoredDuringExecution = [Weighted(30)] } };
        var repels = new Affinity { PodAntiAffinity = new() { PreferredDuringSchedulingIgnoredDuringExecution = [Weighted(20)] } };
        Assert.Equal(scores, Scores(Plugin(new(hardWeight, ignored)), App("web"), Node("a", "1", pods: App("x", attracts)),
            Node("b", "2", pods: App("y", Near(Term("web")))), Node("c", "3", pods: App("z", repels)), Node("d", "4")));
    }

    [Fact]
    public void Nodes_that_attract_equally_get_no_score() =>
        Assert.Equal([0, 0], Scores(Plugin(), App("web"), Node("a", "1", pods: App("x", Near(Term("web")))), Node("b", "1")));

    private static WeightedPodAffinityTerm Weighted(int weight) => new() { Weight = weight, PodAffinityTerm = Term("web") };

    private static InterPodAffinityPlugin Plugin(AffinityArguments? arguments = null) =>
        new(_ => new Dictionary<string, string>(), arguments ?? AffinityArguments.Default);
}
