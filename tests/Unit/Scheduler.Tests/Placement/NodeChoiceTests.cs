using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.Scheduler.Tests.Placement.Place;
using CoreNodeAffinity = MiniKube.Machinery.Api.Types.Core.NodeAffinity;
using NodeAffinity = MiniKube.ControlPlane.Scheduler.Plugins.NodeAffinity;

namespace MiniKube.Scheduler.Tests.Placement;

/// <summary>Choices by the labels, names, taints, ports and images of nodes.</summary>
public sealed class NodeChoiceTests
{
    private static readonly NodeAffinity Plain = new(NodeAffinity.NoneAdded);

    [Fact]
    public void Terms_that_name_nodes_are_alternatives_and_their_fields_must_all_match()
    {
        Assert.Equal("a c", Required(Named("a"), Named("c")));
        Assert.Equal("a b", Required(Named("a"), InZone("2")));
        Assert.Equal("b c", Required(new NodeSelectorTerm { MatchFields = [Name("a") with { Operator = "NotIn" }] }));
        var conflict = Make.Info(Requiring(new NodeSelectorTerm { MatchFields = [Name("a"), Name("b")] }));
        Assert.Equal(NodeAffinity.Conflict, Plain.PreFilter(new(), conflict, new([])).Status.Message);

        static string Required(params NodeSelectorTerm[] terms) =>
            Feasible(Plain, Requiring(terms), Node("a", "1"), Node("b", "2"), Node("c", "3"));
    }

    [Fact]
    public void One_term_of_the_affinity_of_a_profile_is_enough()
    {
        var added = Requiring(InZone("1"), InZone("2")).Spec!.Affinity!.NodeAffinity!;
        Assert.Equal("a b", Feasible(new NodeAffinity(added), App("web"), Node("a", "1"), Node("b", "2"), Node("c", "3")));
    }

    [Fact]
    public void The_preferences_of_the_pod_and_the_profile_add_up()
    {
        var pod = App("web", new() { NodeAffinity = Preferring((30, InZone("1")), (10, InZone("2"))) });
        Assert.Equal([100, 20, 0],
            Scores(new NodeAffinity(Preferring((20, InZone("1")))), pod, Node("a", "1"), Node("b", "2"), Node("c", "3")));
    }

    [Theory]
    [InlineData(null, new long[] { 50, 100, 0 })]
    [InlineData("PreferNoSchedule", new long[] { 50, 100, 0 })]
    [InlineData("NoSchedule", new long[] { 34, 67, 0 })]
    public void Only_discouraging_taints_that_are_not_tolerated_cost_score(string? effect, long[] scores)
    {
        var pod = App("web");
        pod = pod with { Spec = pod.Spec! with { Tolerations = [new Toleration { Key = "x", Operator = "Exists", Effect = effect }] } };
        var (x, y, z) = (Discouraging("x"), Discouraging("y"), Discouraging("z"));
        Taint[][] taints = [[x, y], [x, y with { Effect = "NoSchedule" }], [x, y, z]];
        Assert.Equal(scores, Scores(new TaintToleration(), pod, [.. taints.Select((t, i) => Make.Info(Make.Node($"n{i}", taints: t)))]));

        static Taint Discouraging(string key) => new() { Key = key, Effect = "PreferNoSchedule" };
    }

    [Fact]
    public void A_pod_does_not_get_a_node_whose_port_is_taken() =>
        Assert.Equal("b", Feasible(new NodePorts(), Make.Pod("p", hostPort: 80), Node("a", pods: Make.Pod("q", hostPort: 80)), Node("b")));

    [Fact]
    public void An_image_counts_by_its_size_its_spread_and_the_number_of_containers()
    {
        var holder = Make.Node("a");
        var image = new ContainerImage { Names = ["big:latest"], SizeBytes = 600L << 20 };
        holder = holder with { Status = holder.Status! with { Images = [image] } };
        var pod = App("web");
        pod = pod with { Spec = pod.Spec! with { InitContainers = [new Container { Image = "big" }] } };
        Assert.Equal([14, 0], Scores(new ImageLocality(), pod, Make.Info(holder), Node("b")));
    }

    private static Pod Requiring(params NodeSelectorTerm[] terms) =>
        App("web", new() { NodeAffinity = new() { RequiredDuringSchedulingIgnoredDuringExecution = new() { NodeSelectorTerms = terms } } });

    private static CoreNodeAffinity Preferring(params (int Weight, NodeSelectorTerm Term)[] terms) => new()
    {
        PreferredDuringSchedulingIgnoredDuringExecution =
            [.. terms.Select(t => new PreferredSchedulingTerm { Weight = t.Weight, Preference = t.Term })],
    };

    private static NodeSelectorRequirement Name(string node) => new() { Key = "metadata.name", Operator = "In", Values = [node] };

    private static NodeSelectorTerm Named(string node) => new() { MatchFields = [Name(node)] };

    private static NodeSelectorTerm InZone(string zone) =>
        new() { MatchExpressions = [new() { Key = Zone, Operator = "In", Values = [zone] }] };
}
