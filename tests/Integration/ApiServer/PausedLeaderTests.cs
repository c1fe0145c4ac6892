using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Of two schedulers, the leader is paused until the other one has taken over its Lease. Each can use only one node, so the node
/// of a pod shows which scheduler bound it.</summary>
[Trait("Part", "long")]
public sealed class PausedLeaderTests : IAsyncLifetime
{
    private const int Pods = 150;
    private readonly TemporaryFolder _folder = new();
    private EtcdProcess _etcd = null!;
    private RunningApiServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        _server = await RunningApiServer.StartAsync(_etcd.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _etcd.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_woken_leader_binds_no_pod_under_anothers_lease()
    {
        await CreateNodeAsync("of-one",
            new JsonObject
            {
                ["taints"] =
                new JsonArray(new JsonObject { ["key"] = "only", ["value"] = "one", ["effect"] = "NoSchedule" })
            });
        await CreateNodeAsync("of-two", new JsonObject { ["taints"] = new JsonArray(), ["unschedulable"] = true });
        await CreatePodsAsync();
        await using var one = StartScheduler("one", "TaintToleration");
        await one.WaitUntilAsync(async () => await BoundToAsync("of-one") > 0);

        Signal.Stop.Send(one.Id);
        await using var two = StartScheduler("two", "NodeUnschedulable");
        await two.WaitUntilAsync(async () => await IsHeldByAsync("two") && await BoundToAsync("of-two") > 0);
        var before = await BoundToAsync("of-one");
        Signal.Continue.Send(one.Id);
        await one.WaitUntilAsync(() => Task.FromResult(one.Output.Contains("is no longer the leader", StringComparison.Ordinal)));

        Assert.Equal(before, await BoundToAsync("of-one"));
        Assert.True(before + await BoundToAsync("of-two") < Pods, "nothing was left to bind: the test proves nothing");
    }

    /// <summary>Sends requests so slowly that there are always many bindings in progress.</summary>
    private ChildProcess StartScheduler(string name, string disabledFilter)
    {
        var config = _folder[name + ".yaml"];
        File.WriteAllText(config, $$"""
            apiVersion: kubescheduler.config.k8s.io/v1
            kind: KubeSchedulerConfiguration
            profiles:
            - schedulerName: default-scheduler
              plugins:
                filter:
                  disabled:
                  - name: {{disabledFilter}}
            """);
        return ChildProcess.Start(TestedPrograms.PathOf("mk-scheduler"),
        [
            $"--kubeconfig={_server.Kubeconfig}", $"--config={config}", "--secure-port=0", "--kube-api-qps=5", "--kube-api-burst=10",
            $"--leader-elect-identity={name}",
            "--leader-elect-lease-duration=5s", "--leader-elect-renew-deadline=4s", "--leader-elect-retry-period=1s",
        ]);
    }

    private async Task<bool> IsHeldByAsync(string name) =>
        (await _server.GetAsync(
            "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler")).Body["spec"]?["holderIdentity"]?.GetValue<string>()
                .StartsWith(name + "_", StringComparison.Ordinal) == true;

    private async Task<int> BoundToAsync(string node) =>
        (await _server.GetAsync($"/api/v1/namespaces/default/pods?fieldSelector=spec.nodeName={node}")).Names.Count();

    private async Task CreateNodeAsync(string name, JsonObject spec)
    {
        var resources = new JsonObject { ["cpu"] = "100", ["memory"] = "100Gi", ["pods"] = "1000" };
        var ready = new JsonObject { ["type"] = "Ready", ["status"] = "True" };
        await CreateAsync("/api/v1/nodes",
            new JsonObject { ["kind"] = "Node", ["apiVersion"] = "v1", ["metadata"] = new JsonObject { ["name"] = name } });
        await PatchAsync($"/api/v1/nodes/{name}", new JsonObject { ["spec"] = spec });
        await PatchAsync($"/api/v1/nodes/{name}/status", new JsonObject
        {
            ["status"] = new JsonObject
            {
                ["capacity"] = resources,
                ["allocatable"] = resources.DeepClone(),
                ["conditions"] = new JsonArray(ready),
            },
        });
    }

    private async Task CreatePodsAsync()
    {
        await _server.SendAsync(HttpMethod.Post, "/api/v1/namespaces/default/serviceaccounts",
            new JsonObject { ["metadata"] = new JsonObject { ["name"] = "default" } });
        for (var i = 0; i < Pods; i++)
        {
            await CreateAsync("/api/v1/namespaces/default/pods", new JsonObject
            {
                ["kind"] = "Pod",
                ["apiVersion"] = "v1",
                ["metadata"] = new JsonObject { ["name"] = "p" + i.ToString(CultureInfo.InvariantCulture) },
                ["spec"] = new JsonObject { ["containers"] = new JsonArray(new JsonObject { ["name"] = "c", ["image"] = "busybox" }) },
            });
        }
    }

    private async Task CreateAsync(string path, JsonObject body)
    {
        var answer = await _server.SendAsync(HttpMethod.Post, path, body);
        Assert.True(answer.Code == 201, answer.Body.ToJsonString());
    }

    private async Task PatchAsync(string path, JsonObject body)
    {
        var answer = await _server.SendAsync(HttpMethod.Patch, path, body, "application/merge-patch+json");
        Assert.True(answer.Code == 200, answer.Body.ToJsonString());
    }
}
