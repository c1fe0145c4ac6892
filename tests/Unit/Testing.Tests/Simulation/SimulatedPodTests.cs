using System.Net;
using System.Text.Json.Nodes;

namespace MiniKube.Testing.Tests.Simulation;

/// <summary>A cluster with two nodes for all tests of a class, which must use different names.</summary>
public sealed class TwoNodes : IAsyncLifetime
{
    public TestCluster Cluster { get; private set; } = null!;

    public async Task InitializeAsync() => Cluster = await TestCluster.StartAsync(Clusters.Whole with { Nodes = 2 });

    public async Task DisposeAsync() => await Cluster.DisposeAsync();
}

public sealed class SimulatedPodTests(TwoNodes fixture) : IClassFixture<TwoNodes>
{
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
    public async Task A_pod_waits_for_its_secret_and_its_logs_are_refused_with_a_reason()
    {
        await _cluster.ApplyAsync(Workloads.Pod("needy", "envFrom: [{secretRef: {name: password}}]"));
        await _cluster.WaitForAsync("pod/needy", pod => pod.WaitingReason() == "CreateContainerConfigError");
        await _cluster.WaitForListAsync("events", events => events.Any(e => $"{e["message"]}" == "Error: secret \"password\" not found"));

        await _cluster.ApplyAsync("apiVersion: v1\nkind: Secret\nmetadata: {name: password}");
        await _cluster.WaitForAsync("pod/needy", "Ready");

        foreach (var target in (string[])["needy/log", "needy/exec?command=ls&stdout=true", "http:needy:80/proxy/metrics"])
        {
            var refusal = await Assert.ThrowsAsync<TestClusterException>(() =>
                _cluster.Api.SendAsync(HttpMethod.Get, $"/api/v1/namespaces/default/pods/{target}", null, default));
            Assert.Contains("is a simulated node, which runs no containers", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("""{"annotations": {"simulator.mk.dev/exit-code": "many"}}""", "\"many\" must be a number from 0 to 255")]
    [InlineData("""{"annotations": {"crash": "true"}}""", "crash must start with simulator.mk.dev/")]
    [InlineData("""{"annotations": {}}""", "a rule needs at least one annotation")]
    [InlineData("""{"annotations": {"simulator.mk.dev/crash": "true"}, "name": "pod/web"}""", "\"pod/web\" is not the name of a pod")]
    public async Task A_wrong_rule_is_refused(string rule, string message)
    {
        var refusal = await Assert.ThrowsAsync<TestClusterException>(() =>
            _cluster.Api.SendAsync(HttpMethod.Post, "/testing/pod-rules", JsonNode.Parse(rule), default));
        Assert.Equal(HttpStatusCode.BadRequest, refusal.StatusCode);
        Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
    }
}
