using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Testing.Host.Standalone;

namespace MiniKube.Testing.Tests.Simulation;

public sealed class SurplusNodesTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-surplus-").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void Mk_up_allows_as_many_nodes_as_the_simulator() => Assert.Equal(SimulatorOptions.MaxNodes, SimulationSpec.MaxNodes);

    [Fact]
    public async Task A_smaller_cluster_loses_its_last_nodes_with_their_pods_but_not_those_of_users()
    {
        await using var cluster = await Clusters.StartBareAsync();
        await using var admin = KubeClient.FromKubeConfig(cluster.KubeconfigPath);
        await new SurplusNodes(_paths, 4).DeleteAsync(admin, default);
        const string Simulated = "labels: {simulator.mk.dev/pool: node}";
        await cluster.ApplyAsync(string.Join("\n---\n",
            "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}",
            $"apiVersion: v1\nkind: Node\nmetadata: {{name: node-1, {Simulated}}}",
            $"apiVersion: v1\nkind: Node\nmetadata: {{name: node-2, {Simulated}}}",
            "apiVersion: v1\nkind: Node\nmetadata: {name: node-3}",
            Workloads.Pod("a", spec: "nodeName: node-1"), Workloads.Pod("b", spec: "nodeName: node-2"),
            Workloads.Pod("c", spec: "nodeName: node-3")));

        await new SurplusNodes(_paths, 1).DeleteAsync(admin, default);

        Assert.Equal(["node-1", "node-3"], (await cluster.ListAsync("nodes")).Select(node => $"{node["metadata"]!["name"]}"));
        Assert.Equal(["node-1", "node-3"], (await cluster.ListAsync("pods")).Select(pod => pod.NodeName()));
        Assert.Equal(0, new SurplusNodes(_paths, 1).Count);
    }
}
