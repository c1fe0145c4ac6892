using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Simulator;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Tests.Simulation;

public sealed class SimulatedNodeTests
{
    private const string Account = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}";

    [Fact]
    public async Task The_pods_of_a_dead_node_are_replaced_and_end_when_it_comes_back()
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Whole with { QuickEviction = true });
        await cluster.ApplyAsync(Workloads.Deployment("web"));
        await cluster.WaitForAsync("deployment/web", "Available");
        await cluster.AddNodeAsync("spare", new Dictionary<string, string> { ["topology.kubernetes.io/zone"] = "b" });

        await cluster.KillNodeAsync("node-1");
        await cluster.WaitForAsync("node/node-1", "Ready=Unknown");
        await cluster.WaitForListAsync("pods", pods => pods.Any(pod => pod.NodeName() == "spare" && pod.Status("phase") == "Running"));

        await cluster.ReviveNodeAsync("node-1");
        await cluster.WaitForAsync("node/node-1", "Ready");
        await cluster.WaitForListAsync("pods", pods => pods.All(pod => pod["metadata"]!["deletionTimestamp"] is null));
        var unknown = await Assert.ThrowsAsync<TestClusterException>(() => cluster.KillNodeAsync("node-7"));
        Assert.Contains("\"node-7\" not found", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_are_ready_for_pods_without_any_controller()
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Whole with { Nodes = 3, Controllers = [] });
        var nodes = await cluster.ListAsync("nodes");
        Assert.Equal(["10.244.0.0/24", "10.244.1.0/24", "10.244.2.0/24"], nodes.Select(node => $"{node["spec"]!["podCIDR"]}"));
        Assert.All(nodes, node => Assert.Empty(node["spec"]!["taints"]?.AsArray() ?? []));

        await cluster.ApplyAsync($"{Account}\n---\n{Workloads.Pod("web")}");
        var pod = await cluster.WaitForAsync("pod/web", "Ready");
        var writes = await cluster.Api.SendAsync(HttpMethod.Get, "/testing/writes?resource=pods&verb=update", null, default);
        Assert.Equal([$"system:node:{pod.NodeName()}"], writes["items"]!.AsArray().Select(write => $"{write!["user"]}").Distinct());
    }

    [Fact]
    public async Task A_simulator_with_a_connection_for_each_node_adopts_its_pods_after_a_restart()
    {
        await using var cluster = await Clusters.StartBareAsync();
        var options = new SimulatorOptions { Kubeconfig = cluster.KubeconfigPath, Nodes = 2, ShareConnection = false };
        await cluster.ApplyAsync(Account);

        var first = await RunPodAsync("first");
        await cluster.PatchAsync("node/simulated-2", """{"metadata": {"annotations": {"simulator.mk.dev/dead": "true"}}}""");
        var second = await RunPodAsync("second");

        Assert.NotEqual(first.Status("podIP"), second.Status("podIP"));
        Assert.Equal(first.ToJsonString(), (await cluster.GetAsync("pod/first")).ToJsonString());

        async Task<JsonNode> RunPodAsync(string name)
        {
            await using var simulator = new RunningComponents(NullLoggerFactory.Instance);
            var control = new SimulatorControl();
            await simulator.StartAsync(services => services.AddSimulator(options, control));
            await simulator.UntilAsync(stop => control.Ready.WaitAsync(cluster.Options.WaitTimeout, stop), default);
            await cluster.ApplyAsync(Workloads.Pod(name, spec: "nodeName: simulated-1"));
            await cluster.WaitForAsync($"pod/{name}", "Ready");
            return await cluster.GetAsync($"pod/{name}");
        }
    }

    [Fact]
    public async Task An_absurd_number_of_nodes_is_refused()
    {
        var options = Clusters.Bare with { Nodes = 1_000_000 };
        var refusal = await Assert.ThrowsAsync<TestClusterException>(() => TestCluster.StartAsync(options));
        Assert.Contains("the number of nodes must be between 0 and 10000", refusal.Message, StringComparison.Ordinal);
    }
}
