using System.Net;
using System.Text.Json.Nodes;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>More processes fail than the cluster can tolerate: it reports this, loses no data, and the pods continue.</summary>
[Collection(ClusterCollection.Name)]
public sealed class OutageTests(LocalClusterFixture cluster)
{
    [Fact]
    public async Task Without_a_quorum_reads_go_on_and_writes_fail_with_the_reason()
    {
        await cluster.ExampleAsync();
        (await cluster.KubectlAsync("create configmap before --from-literal=a=b")).MustSucceed();
        (await cluster.MkAsync("kill store-1 store-2")).MustSucceed();
        await Shell.UntilAsync("reads with a warning", async () =>
        {
            var pods = await cluster.KubectlAsync("get pods");
            return (pods.ExitCode == 0 && pods.Error.Contains("Warning:", StringComparison.Ordinal)
                && pods.Output.Contains("web-", StringComparison.Ordinal), pods.Output + pods.Error);
        });
        await Shell.UntilAsync("refused writes", async () =>
        {
            // Until the last member has noticed that it has no leader, the outcome of a write is unknown.
            var refused = (await cluster.KubectlAsync("create configmap during --from-literal=a=b")).MustFail();
            return (refused.Error.Contains("the store cannot take the write", StringComparison.Ordinal), refused.Error);
        });
        (await cluster.ShellAsync($"curl -s -m 60 {LocalClusterFixture.ExampleUrl(2)}")).MustSucceed().MustSay("Hello");
        (await cluster.MkAsync("start store-1")).MustSucceed();
        await Shell.UntilAsync("writes again", async () =>
        {
            // Can be repeated: a write that failed because the store did not respond in time may still have been applied.
            var written = await cluster.KubectlAsync("label configmap before quorum=back --overwrite");
            return (written.ExitCode == 0, written.Error);
        });
        await cluster.HealAsync();
        (await cluster.KubectlAsync("delete configmap before")).MustSucceed();
    }

    [Fact]
    public async Task Without_any_control_plane_pods_live_and_are_restarted()
    {
        await cluster.ExampleAsync();
        (await cluster.MkAsync(
            "kill store-1 store-2 store-3 apiserver-1 apiserver-2 haproxy scheduler-1 scheduler-2 controller-manager-1 controller-manager-2"))
            .MustSucceed();
        (await cluster.ShellAsync($"curl -s -m 60 {LocalClusterFixture.ExampleUrl(2)}")).MustSucceed().MustSay("Hello");

        var (node, running) = await BusyNodeAsync();
        var victim = running[0].Split(' ');
        (await cluster.ShellAsync($"kill -9 {victim[1]}")).MustSucceed();
        await Shell.UntilAsync("the killed container replaced by its kubelet", async () =>
        {
            var now = await RunningAsync(node);
            return (now.Count == running.Count && !now.Any(c => c.StartsWith(victim[0], StringComparison.Ordinal)), string.Join('\n', now));
        });

        var kept = await RunningAsync(node);
        (await cluster.MkAsync($"kill kubelet-node-{node}")).MustSucceed();
        (await cluster.MkAsync($"start kubelet-node-{node}")).MustSucceed();
        await Shell.UntilAsync("the kubelet answers again", async () =>
        {
            var health = await cluster.ShellAsync($"curl -s -m 5 http://{NodeNetwork.Local.NodeIp(node)}:10248/healthz");
            return (health.Output == "ok", health.Output);
        });
        Assert.Equal(kept, await RunningAsync(node));
        await cluster.HealAsync();
        (await cluster.KubectlAsync("rollout status deployment/web --timeout=300s")).MustSucceed();
        Assert.Equal(kept, await RunningAsync(node));
    }

    /// <summary>Only a new API server has none of the compacted history in its cache.</summary>
    [Fact]
    public async Task Down_leaves_nothing_and_up_brings_back_the_data_but_a_watch_from_a_compacted_revision_is_expired()
    {
        await cluster.ExampleAsync();
        var uid = (await cluster.KubectlAsync("get deployment web -o jsonpath={.metadata.uid}")).MustSucceed().Output;
        var status = JsonNode.Parse((await cluster.EtcdctlAsync("endpoint status -w json")).MustSucceed().Output)!;
        (await cluster.EtcdctlAsync($"compaction {status[0]!["Status"]!["header"]!["revision"]}")).MustSucceed();
        (await cluster.MkAsync("down")).MustSucceed();
        Assert.Equal("", await LocalClusterFixture.LeftoversAsync());
        await cluster.HealAsync();
        Assert.Equal(uid, (await cluster.KubectlAsync("get deployment web -o jsonpath={.metadata.uid}")).MustSucceed().Output);
        (await cluster.KubectlAsync("get --raw '/api/v1/pods?watch=true&resourceVersion=1&timeoutSeconds=300'"))
            .MustSay("too old resource version").MustSay("\"code\":410").MustSay("\"reason\":\"Expired\"");
        await Shell.UntilAsync("the service answers again", async () =>
        {
            var answer = await cluster.ShellAsync($"curl -s -m 5 {LocalClusterFixture.ExampleUrl(3)}");
            return (answer.Output.Contains("Hello", StringComparison.Ordinal), answer.Output + answer.Error);
        });
    }

    [Fact]
    public async Task A_deleted_node_returns_with_up_and_its_pods_get_addresses_of_its_new_range()
    {
        await cluster.ExampleAsync();
        var node = $"node-{(await BusyNodeAsync()).Node}";
        (await cluster.KubectlAsync($"delete node {node}")).MustSucceed();
        await cluster.HealAsync();
        var range = IPNetwork.Parse((await cluster.KubectlAsync($"get node {node} -o jsonpath={{.spec.podCIDR}}")).MustSucceed().Output);
        await Shell.UntilAsync($"addresses in {range}", async () =>
        {
            var pods = await cluster.KubectlAsync(
                $"get pods -A --field-selector=spec.nodeName={node},status.phase=Running -o jsonpath={{.items[*].status.podIP}}");
            return (pods.Output.Split(' ').All(a => IPAddress.TryParse(a, out var address) && range.Contains(address)), pods.Output);
        });
        await cluster.HealAsync();
        await cluster.ExampleAsync();
    }

    /// <summary>A cluster that was stopped before may be deleted while this one is running.</summary>
    [Fact]
    public async Task Down_with_another_state_folder_leaves_this_cluster_alone()
    {
        await cluster.ExampleAsync();
        const string Other = "/var/lib/mk-e2e-other";
        (await cluster.ShellAsync($"mkdir -p {Other}/run && cp {LocalClusterFixture.Paths.SpecFile} {Other}")).MustSucceed();
        (await cluster.MkAsync($"down --wipe --state {Other}")).MustSucceed();
        (await cluster.KubectlAsync("get nodes")).MustSucceed();
        (await cluster.ShellAsync($"curl -s -m 60 {LocalClusterFixture.ExampleUrl(2)}")).MustSucceed().MustSay("Hello");
    }

    /// <summary>A node that runs containers of the example, and these containers.</summary>
    private async Task<(int Node, IReadOnlyList<string> Running)> BusyNodeAsync()
    {
        for (var node = 1; node <= 3; node++)
            if (await RunningAsync(node) is { Count: > 0 } running) return (node, running);
        Assert.Fail("no node runs a web container");
        return default;
    }

    /// <summary>The example's containers on a node as "id pid", read from its runtime.</summary>
    private async Task<IReadOnlyList<string>> RunningAsync(int node)
    {
        var socket = $"{LocalClusterFixture.Paths.Root}/nodes/node-{node}/containerd.sock";
        var script = $$"""
            for id in $(ctr -a {{socket}} -n k8s.io containers list -q 'labels."io.kubernetes.container.name"==web'); do
              ctr -a {{socket}} -n k8s.io tasks list | awk -v id=$id '$1 == id && $3 == "RUNNING" { print $1, $2 }'
            done
            """;
        return [.. (await cluster.ShellAsync(script)).MustSucceed().Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Order(StringComparer.Ordinal)];
    }
}
