using System.Collections.Concurrent;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests;

/// <summary>The search in a cluster so large that only some of its nodes are evaluated.</summary>
public sealed class NodeSearchTests
{
    private static readonly ClusterSnapshot Cluster = new(Enumerable.Range(0, 2000).Select(i => NodeInfo.Of(Make.Node($"{i:D4}"))));
    private readonly NodeSearch _search = new(new NominatedPods(), percentageOfNodes: 30, new Random(1));

    [Fact]
    public async Task Each_search_compares_the_next_feasible_nodes()
    {
        var plugin = new Recorder(node => node % 2 == 1);
        Assert.Equal(1201, (await SelectAsync(plugin)).Evaluated);
        Assert.Equal(Enumerable.Range(0, 600).Select(i => (2 * i) + 1), plugin.Scored);
        plugin.Scored.Clear();
        await SelectAsync(plugin);
        Assert.Equal(Enumerable.Range(600, 600).Select(i => ((2 * i) + 1) % 2000), plugin.Scored);
    }

    [Fact]
    public async Task The_only_feasible_node_is_found_wherever_it_is()
    {
        foreach (var only in (int[])[0, 599, 600, 1111, 1112, 1999])
            Assert.Equal($"{only:D4}", (await SelectAsync(new Recorder(node => node == only))).Node);
    }

    [Fact]
    public async Task If_no_node_is_feasible_each_is_evaluated_once_and_reported()
    {
        var plugin = new Recorder(_ => false);
        Assert.Equal("0/2000 nodes are available: 2000 no.", (await SelectAsync(plugin)).Diagnosis!.Describe());
        Assert.Equal(Enumerable.Range(0, 2000), plugin.Filtered.Order());
    }

    [Fact]
    public void A_snapshot_knows_which_nodes_have_pods_with_affinity()
    {
        var pod = Make.Pod("p", node: "0007");
        var info = Make.Info(pod with { Spec = pod.Spec! with { Affinity = new Affinity { PodAntiAffinity = new PodAntiAffinity() } } });
        var node = Cluster.Get("0007")!.With(info);
        var with = Cluster.With([node]);
        Assert.Same(node, Assert.Single(with.NodesWithAffinity));
        Assert.Same(node, Assert.Single(new ClusterSnapshot(with.Nodes).NodesWithAffinity));
        Assert.Empty(with.With([node.Without(info.Uid)]).NodesWithAffinity);
        Assert.Empty(Cluster.NodesWithAffinity);
    }

    private ValueTask<NodeChoice> SelectAsync(Recorder plugin) => _search.SelectAsync(
        new Profile("test") { QueueSort = new PrioritySort(), Filter = [plugin], Score = [new WeightedScore(plugin, 1)] },
        new CycleState(), Make.Info(Make.Pod("p")), Cluster, CancellationToken.None);

    private sealed class Recorder(Func<int, bool> isFeasible) : IFilterPlugin, IScorePlugin
    {
        public string Name => "Recorder";

        public ConcurrentBag<int> Filtered { get; } = [];

        public List<int> Scored { get; } = [];

        public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
        {
            Filtered.Add(NumberOf(node));
            return isFeasible(NumberOf(node)) ? PluginStatus.Success : PluginStatus.Unschedulable("no");
        }

        public long Score(CycleState state, PodInfo pod, NodeInfo node)
        {
            Scored.Add(NumberOf(node));
            return 0;
        }

        private static int NumberOf(NodeInfo node) => int.Parse(node.Name, System.Globalization.CultureInfo.InvariantCulture);
    }
}
