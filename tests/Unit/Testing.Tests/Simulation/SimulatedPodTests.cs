using System.Net;
using System.Text.Json.Nodes;

namespace MiniKube.Testing.Tests.Simulation;

/// <summary>A cluster with two nodes for all tests of a class, which must use different names.</summary>
public sealed class TwoNodes : IAsyncLifetime
{
    public TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await TestCluster.StartAsync(Clusters.Whole with
    {
        Nodes = 2,
        LoadBalancerPool = "192.0.2.10-192.0.2.20",
        ControllerManagerFlags = ["--horizontal-pod-autoscaler-sync-period=1s"],
    });

    public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();
}

public sealed partial class SimulatedPodTests(TwoNodes fixture) : IClassFixture<TwoNodes>
{
    private const string Pods = "/api/v1/namespaces/default/pods";
    private const StringComparison Exactly = StringComparison.Ordinal;

    private readonly TestCluster _cluster = fixture.Cluster;

    [Fact]
    public async Task A_deployment_becomes_available_and_its_pods_go_away_with_it()
    {
        await _cluster.ApplyAsync(Workloads.Deployment("web", replicas: 4));
        await _cluster.WaitForAsync("deployment/web", web => web.Status("availableReplicas") == "4");

        var pods = await _cluster.ListAsync("pods", labelSelector: "app=web");
        Assert.Equal(4, pods.Select(pod => pod.Status("podIP")).Distinct().Count());
        foreach (var pod in pods)
        {
            var node = await _cluster.GetAsync($"node/{pod.NodeName()}");
            Assert.True(IPNetwork.Parse($"{node["spec"]!["podCIDR"]}").Contains(IPAddress.Parse(pod.Status("podIP"))));
            Assert.Equal($"{node["status"]!["addresses"]![0]!["address"]}", pod.Status("hostIP"));
        }

        await _cluster.DeleteAsync("deployment/web");
        await _cluster.WaitForListAsync("pods", left => left.Count == 0, labelSelector: "app=web");
    }

    [Fact]
    public async Task The_claims_of_a_stateful_set_are_bound_expanded_and_reclaimed()
    {
        await _cluster.ApplyAsync(Workloads.StatefulSet("db"));
        await _cluster.WaitForAsync("statefulset/db", db => db.Status("readyReplicas") == "2");

        await _cluster.PatchAsync("pvc/data-db-0", """{"spec": {"resources": {"requests": {"storage": "2Gi"}}}}""");
        var claim = await _cluster.WaitForAsync("pvc/data-db-0", c => $"{c["status"]!["capacity"]!["storage"]}" == "2Gi");
        var volume = $"pv/{claim["spec"]!["volumeName"]}";
        Assert.Equal("2Gi", $"{(await _cluster.GetAsync(volume))["spec"]!["capacity"]!["storage"]}");

        await _cluster.DeleteAsync("statefulset/db");
        await _cluster.DeleteAsync("pvc/data-db-0");
        await _cluster.WaitForDeletionAsync(volume);
    }

    [Fact]
    public async Task A_claim_of_an_immediate_class_is_bound_without_a_pod()
    {
        await _cluster.ApplyAsync("""
            apiVersion: storage.k8s.io/v1
            kind: StorageClass
            metadata: {name: immediate}
            provisioner: simulator.mk.dev/empty
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: disk}
            spec: {storageClassName: immediate, volumeMode: Block, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
            """);
        var claim = await _cluster.WaitForAsync("pvc/disk", c => c.Status("phase") == "Bound");
        Assert.Equal("ReadWriteMany", $"{claim["status"]!["accessModes"]![0]}");
    }

    [Fact]
    public async Task A_job_completes_unless_a_rule_makes_it_fail()
    {
        await using var rule = await _cluster.SimulatePodsAsync(PodBehavior.Exit(3), "bad-*");
        await _cluster.ApplyAsync($"{Workloads.Job("good")}\n---\n{Workloads.Job("bad")}");

        await _cluster.WaitForAsync("job/good", "Complete");
        await _cluster.WaitForAsync("job/bad", "Failed");
        var pod = Assert.Single(await _cluster.ListAsync("pods", labelSelector: "app=bad"));
        Assert.Equal(3, (int)pod.App()!["state"]!["terminated"]!["exitCode"]!);
    }

    [Fact]
    public async Task Rules_end_a_job_as_oom_killed_with_a_message()
    {
        await _cluster.SimulatePodsAsync(PodBehavior.TerminationMessage("heap full"), "greedy-*");
        await _cluster.SimulatePodsAsync(PodBehavior.OomKilled(), "greedy-*");
        await _cluster.ApplyAsync(Workloads.Job("greedy"));

        await _cluster.WaitForAsync("job/greedy", "Failed");
        var end = Assert.Single(await _cluster.ListAsync("pods", labelSelector: "app=greedy")).App()!["state"]!["terminated"]!;
        Assert.Equal("137 OOMKilled heap full", $"{end["exitCode"]} {end["reason"]} {end["message"]}");
    }

    [Fact]
    public async Task A_running_pod_crashes_until_its_rule_is_lifted()
    {
        await _cluster.ApplyAsync(Workloads.Deployment("api"));
        await _cluster.WaitForAsync("deployment/api", "Available");

        var rule = await _cluster.SimulatePodsAsync(PodBehavior.Crash.In("app"), namespaceName: "default", labelSelector: "app=api");
        await _cluster.WaitForListAsync("pods", labelSelector: "app=api",
            predicate: pods => pods[0].WaitingReason() == "CrashLoopBackOff" && (int)pods[0].App()!["restartCount"]! > 1);
        await _cluster.WaitForAsync("deployment/api", "Available=False");

        await rule.LiftAsync();
        await _cluster.WaitForAsync("deployment/api", "Available");
        await rule.DisposeAsync();
    }

    [Fact]
    public async Task A_pod_waits_for_its_secret_and_has_no_log_until_it_is_told()
    {
        await _cluster.ApplyAsync(Workloads.Pod("needy", "envFrom: [{secretRef: {name: password}}]"));
        await _cluster.WaitForAsync("pod/needy", pod => pod.WaitingReason() == "CreateContainerConfigError");
        await _cluster.WaitForListAsync("events", events => events.Any(e => $"{e["message"]}" == "Error: secret \"password\" not found"));
        Assert.EndsWith("is waiting to start: CreateContainerConfigError", await RefusalAsync($"{Pods}/needy/log"), Exactly);

        await _cluster.ApplyAsync("apiVersion: v1\nkind: Secret\nmetadata: {name: password}");
        await _cluster.WaitForAsync("pod/needy", "Ready");

        Assert.EndsWith("the annotation simulator.mk.dev/log=TEXT", await RefusalAsync($"{Pods}/needy/log"), Exactly);
        Assert.EndsWith("is a simulated node, which runs no containers", await RefusalAsync("/api/v1/nodes/node-1/proxy/pods"), Exactly);
    }

    [Fact]
    public async Task A_load_balancer_gets_an_address_of_the_pool()
    {
        await _cluster.ApplyAsync(
            "apiVersion: v1\nkind: Service\nmetadata: {name: front}\nspec: {type: LoadBalancer, ports: [{port: 80}]}");
        var front = await _cluster.WaitForAsync("service/front", s => s["status"]?["loadBalancer"]?["ingress"] is not null);
        Assert.Equal("192.0.2.10", $"{front["status"]!["loadBalancer"]!["ingress"]![0]!["ip"]}");
        await _cluster.DeleteAsync("service/front");
        await _cluster.WaitForDeletionAsync("service/front");
    }

    [Fact]
    public async Task A_file_with_a_wrong_rule_adds_none()
    {
        var refusal = await Assert.ThrowsAsync<TestClusterException>(() => _cluster.AddPodRulesAsync(
            "name: unused\nannotations: {simulator.mk.dev/crash: true}\n---\nannotations: {simulator.mk.dev/cpu: -1}", default));
        Assert.StartsWith("rule 2: simulator.mk.dev/cpu: \"-1\" must be a quantity", refusal.Message, Exactly);
        Assert.DoesNotContain("unused", $"{await ReadAsync("/testing/pod-rules")}", Exactly);
    }

    [Theory]
    [InlineData("""{"annotations": {"simulator.mk.dev/exit-code": "many"}}""", "\"many\" must be a number from 0 to 255")]
    [InlineData("""{"annotations": {"crash": "true"}}""", "crash must start with simulator.mk.dev/")]
    [InlineData("""{"annotations": {"simulator.mk.dev/exec": {"command": true}}}""", "command must be a string")]
    [InlineData("""{"annotations": {"simulator.mk.dev/exec": {"stdout": "x"}}}""", "command is required")]
    [InlineData("""{"annotations": {"simulator.mk.dev/exec": {"command": "x", "code": 1}}}""", "unknown field \"code\"")]
    [InlineData("""{"annotations": {"simulator.mk.dev/exec": {"command": "x", "exitCode": 256}}}""", "exitCode must be a number")]
    [InlineData("""{"annotations": {"simulator.mk.dev/exec": "[{"}}""", "error converting YAML")]
    [InlineData("""{"annotations": {}}""", "a rule needs at least one annotation")]
    [InlineData("""{"annotations": {"simulator.mk.dev/crash": "true"}, "name": "pod/web"}""", "\"pod/web\" is not the name of a pod")]
    public async Task A_wrong_rule_is_refused(string rule, string message)
    {
        var refusal = await Assert.ThrowsAsync<TestClusterException>(() =>
            _cluster.Api.SendAsync(HttpMethod.Post, "/testing/pod-rules", JsonNode.Parse(rule), default));
        Assert.Equal(HttpStatusCode.BadRequest, refusal.StatusCode);
        Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
    }

    private async Task RunPodAsync(string name, string spec = "")
    {
        await _cluster.ApplyAsync(Workloads.Pod(name, spec: spec));
        await _cluster.WaitForAsync($"pod/{name}", "Ready");
    }

    private Task<JsonNode> ReadAsync(string path) => _cluster.Api.SendAsync(HttpMethod.Get, path, null, default);

    private async Task<string> RefusalAsync(string path) => (await Assert.ThrowsAsync<TestClusterException>(() => ReadAsync(path))).Message;
}
