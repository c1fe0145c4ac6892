using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using CoreNodeAffinity = MiniKube.Machinery.Api.Types.Core.NodeAffinity;
using NodeAffinity = MiniKube.ControlPlane.Scheduler.Plugins.NodeAffinity;

namespace MiniKube.Scheduler.Tests;

public sealed class PluginTests
{
    private static readonly CycleState State = new();

    [Theory]
    [InlineData("k", "Equal", "v", "NoSchedule", true)]
    [InlineData("k", null, "v", null, true)]
    [InlineData("k", "Equal", "w", "NoSchedule", false)]
    [InlineData("k", "Exists", null, "NoSchedule", true)]
    [InlineData("k", "Exists", null, "NoExecute", false)]
    [InlineData(null, "Exists", null, null, true)]
    [InlineData("other", "Exists", null, null, false)]
    public void A_toleration_covers_a_taint_or_not(string? key, string? op, string? value, string? effect, bool covers)
    {
        var node = Make.Info(Make.Node("a", taints: [new Taint { Key = "k", Value = "v", Effect = "NoSchedule" }]));
        var pod = Make.Pod("p");
        pod = pod with
        {
            Spec =
            pod.Spec! with { Tolerations = [new Toleration { Key = key, Operator = op, Value = value, Effect = effect }] }
        };
        var status = new TaintToleration().Filter(State, Make.Info(pod), node);
        Assert.Equal(covers, status.IsSuccess);
        if (!covers)
            Assert.Equal((PluginCode.UnschedulableAndUnresolvable, "node(s) had untolerated taint(s)"), (status.Code, status.Message));
    }

    [Fact]
    public void A_discouraging_taint_only_costs_score()
    {
        var plugin = new TaintToleration();
        var pod = Make.Info(Make.Pod("p"));
        var tainted = Make.Info(Make.Node("a", taints: [new Taint { Key = "k", Effect = "PreferNoSchedule" }]));
        Assert.True(plugin.Filter(State, pod, tainted).IsSuccess);
        long[] scores = [plugin.Score(State, pod, tainted), plugin.Score(State, pod, Make.Info(Make.Node("b")))];
        plugin.Normalize(State, pod, scores);
        Assert.Equal([0, 100], scores);
    }

    [Fact]
    public void Cordoned_nodes_are_refused_unless_tolerated()
    {
        var node = Make.Info(Make.Node("a", cordoned: true));
        var pod = Make.Pod("p");
        Assert.Equal("node(s) were unschedulable", new NodeUnschedulable().Filter(State, Make.Info(pod), node).Message);
        pod = pod with
        {
            Spec =
            pod.Spec! with { Tolerations = [new Toleration { Key = "node.kubernetes.io/unschedulable", Operator = "Exists" }] }
        };
        Assert.True(new NodeUnschedulable().Filter(State, Make.Info(pod), node).IsSuccess);
    }

    [Theory]
    [InlineData("In", "ssd", true)]
    [InlineData("In", "hdd", false)]
    [InlineData("NotIn", "hdd", true)]
    [InlineData("Exists", null, true)]
    [InlineData("DoesNotExist", null, false)]
    [InlineData("Gt", "5", false)]
    public void Node_affinity_matches_labels(string op, string? value, bool matches)
    {
        var term = new NodeSelectorTerm
        {
            MatchExpressions = [new NodeSelectorRequirement
        {
            Key = "disk",
            Operator = op,
            Values = value is null ? null : [value],
        }]
        };
        Assert.Equal(matches, Affinity(term).IsSuccess);
    }

    [Fact]
    public void Numbers_and_fields_can_be_asked_for_and_an_empty_term_matches_nothing()
    {
        Assert.True(Affinity(
            new NodeSelectorTerm
            {
                MatchExpressions = [new NodeSelectorRequirement
            {
                Key = "cores",
                Operator = "Gt",
                Values = ["7"],
            }]
            }).IsSuccess);
        Assert.True(Affinity(
            new NodeSelectorTerm
            {
                MatchFields = [new NodeSelectorRequirement
            {
                Key = "metadata.name",
                Operator = "In",
                Values = ["a"],
            }]
            }).IsSuccess);
        Assert.Equal("node(s) didn't match Pod's node affinity/selector", Affinity(new NodeSelectorTerm()).Message);
    }

    [Fact]
    public void Host_ports_are_given_once_per_address_and_protocol()
    {
        var node = Make.Info(Make.Node("a"), Make.Info(Make.Pod("p", hostPort: 80)));
        var plugin = new NodePorts();
        Assert.Equal("node(s) didn't have free ports for the requested pod ports",
            plugin.Filter(State, Make.Info(Make.Pod("q", hostPort: 80)), node).Message);
        Assert.True(plugin.Filter(State, Make.Info(Make.Pod("r", hostPort: 81)), node).IsSuccess);
    }

    [Theory]
    [InlineData("127.0.0.1", "0.0.0.0", "TCP", true)]
    [InlineData("0.0.0.0", "127.0.0.1", "TCP", true)]
    [InlineData("127.0.0.1", "127.0.0.1", "TCP", true)]
    [InlineData("127.0.0.1", "127.0.0.2", "TCP", false)]
    [InlineData("0.0.0.0", "0.0.0.0", "UDP", false)]
    public void Host_ports_conflict_if_their_addresses_overlap(string wanted, string taken, string protocol, bool conflicts) =>
        Assert.Equal(conflicts, HostPort.AnyConflict([new HostPort(wanted, "TCP", 80)], [new HostPort(taken, protocol, 80)]));

    /// <summary>Comparing each pair would take many minutes.</summary>
    [Fact]
    public void Many_host_ports_are_not_compared_pair_by_pair()
    {
        Assert.False(new NodePorts().Hints[0].Helps!(WithPorts(1), new ClusterChange(ClusterEvent.PodDeleted, Pod: WithPorts(2))));

        static PodInfo WithPorts(int network)
        {
            var ports = Enumerable.Range(0, 300_000)
                .Select(i => new ContainerPort { HostPort = 80, HostIP = $"{network}.{i >> 16}.{(i >> 8) & 255}.{i & 255}" });
            return PodInfo.Of(new Pod { Spec = new() { Containers = [new Container { Ports = [.. ports] }] } });
        }
    }

    [Fact]
    public void All_that_is_insufficient_is_named_and_the_impossible_is_unresolvable()
    {
        var fit = new NodeResourcesFit(FitArguments.Default);
        var node = Make.Info(Make.Node("a", cpu: "1", memory: "1Gi", pods: 1), Make.Info(Make.Pod("p", cpu: "900m", memory: "1000Mi")));
        var status = fit.Filter(State, Make.Info(Make.Pod("q", cpu: "200m", memory: "100Mi")), node);
        Assert.Equal((PluginCode.Unschedulable, "Too many pods, Insufficient cpu, Insufficient memory"), (status.Code, status.Message));
        Assert.Equal(PluginCode.UnschedulableAndUnresolvable, fit.Filter(State, Make.Info(Make.Pod("r", cpu: "2")), node).Code);
        var gpu = Make.Pod("g");
        gpu = gpu with
        {
            Spec =
            gpu.Spec! with
            {
                Containers = [new Container { Resources =
                new ResourceRequirements { Requests = Make.Amounts(("example.com/gpu", "1")) } }]
            }
        };
        Assert.Contains("Insufficient example.com/gpu", fit.Filter(State, Make.Info(gpu), node).Reasons);
    }

    [Theory]
    [InlineData("9000000000000000", "1")]
    [InlineData("1", "9223372036854775807")]
    public void Requests_beyond_all_bounds_neither_fit_nor_hide_those_of_others(string cpu, string memory)
    {
        var fit = new NodeResourcesFit(FitArguments.Default);
        var pod = Make.Pod("p", cpu, memory);
        var huge = Make.Info(pod with { Spec = pod.Spec! with { Containers = [.. Enumerable.Repeat(pod.Spec.Containers[0], 3)] } });
        var node = Make.Info(Make.Node("a"), Make.Info(Make.Pod("q", cpu: "3", memory: "6Gi")));
        Assert.Equal(PluginCode.UnschedulableAndUnresolvable, fit.Filter(State, huge, node).Code);
        Assert.False(fit.Filter(State, Make.Info(Make.Pod("r", cpu: "2", memory: "4Gi")), node.With(huge)).IsSuccess);
        Assert.True(fit.Filter(State, Make.Info(Make.Pod("r", cpu: "1", memory: "1Gi")), node.With(huge).Without(huge.Uid)).IsSuccess);
    }

    [Fact]
    public void Spreading_prefers_the_empty_and_packing_the_full_node()
    {
        var empty = Make.Info(Make.Node("a"));
        var half = Make.Info(Make.Node("b"), Make.Info(Make.Pod("p", cpu: "2", memory: "4Gi")));
        var pod = Make.Info(Make.Pod("q", cpu: "1", memory: "2Gi"));
        Assert.Equal((75, 25), (ScoringStrategy.Default.Score(pod, empty), ScoringStrategy.Default.Score(pod, half)));
        var packing = ScoringStrategy.Default with { Type = ScoringStrategyType.MostAllocated };
        Assert.Equal((25, 75), (packing.Score(pod, empty), packing.Score(pod, half)));
    }

    [Theory]
    [InlineData(0, 100)]
    [InlineData(25, 75)]
    [InlineData(50, 50)]
    [InlineData(90, 50)]
    public void A_shape_is_linear_between_its_points(long utilization, long score) =>
        Assert.Equal(score, new UtilizationShape([(0, 100), (50, 50)]).Score(utilization));

    [Fact]
    public void Balance_prefers_like_shares_and_ignores_pods_that_ask_for_nothing()
    {
        var plugin = new NodeResourcesBalancedAllocation(["cpu", "memory"]);
        var lopsided = Make.Info(Make.Node("a"), Make.Info(Make.Pod("p", cpu: "3")));
        var pod = Make.Info(Make.Pod("q", cpu: "1", memory: "2Gi"));
        Assert.Equal(75, plugin.Score(State, pod, Make.Info(Make.Node("b"))));
        Assert.Equal(69, plugin.Score(State, Make.Info(Make.Pod("s", cpu: "1")), lopsided));
        Assert.True(plugin.PreScore(State, Make.Info(Make.Pod("r")), [], ClusterSnapshot.Empty).IsSkip);
    }

    [Fact]
    public void Containers_that_request_nothing_count_when_nodes_are_compared()
    {
        var pod = Make.Info(Make.Pod("q"));
        Assert.Equal((0, 0), (pod.Requests.MilliCpu, pod.Requests.Memory));
        Assert.Equal((100, 200L << 20), (pod.NonZeroRequests.MilliCpu, pod.NonZeroRequests.Memory));
    }

    private static PluginStatus Affinity(NodeSelectorTerm term)
    {
        var pod = Make.Pod("p");
        var affinity =
            new Affinity
            {
                NodeAffinity =
                new CoreNodeAffinity { RequiredDuringSchedulingIgnoredDuringExecution = new NodeSelector { NodeSelectorTerms = [term] } }
            };
        var node = Make.Info(Make.Node("a", labels: new() { ["disk"] = "ssd", ["cores"] = "8" }));
        return new NodeAffinity(NodeAffinity.NoneAdded).Filter(State,
            Make.Info(pod with { Spec = pod.Spec! with { Affinity = affinity } }), node);
    }

    [Fact]
    public void Tests_show_plugins_no_more_of_a_node_than_the_scheduler_reads()
    {
        var node = Make.Node("a");
        node = node with { Status = node.Status! with { NodeInfo = new NodeSystemInfo { OperatingSystem = "linux" } } };
        Assert.Null(Make.Info(node).Node!.Status!.NodeInfo);
    }
}
