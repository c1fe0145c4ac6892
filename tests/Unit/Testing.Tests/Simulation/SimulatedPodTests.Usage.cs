using System.Text.Json.Nodes;

namespace MiniKube.Testing.Tests.Simulation;

public sealed partial class SimulatedPodTests
{
    private const string Metrics = "/apis/metrics.k8s.io/v1beta1";

    /// <summary>One test, because the API stays in the cluster once it has appeared.</summary>
    [Fact]
    public async Task The_metrics_API_appears_with_a_usage_feeds_autoscalers_and_yields_to_an_APIService()
    {
        await RunPodAsync("hungry", "nodeName: node-1");
        Assert.DoesNotContain("metrics.k8s.io", $"{await ReadAsync("/apis")}", Exactly);
        Assert.Contains("simulator.mk.dev/cpu=100m", await RefusalAsync($"{Metrics}/pods"), Exactly);

        await _cluster.SimulatePodsAsync(PodBehavior.Usage("100m", "64Mi"), "hungry");
        Assert.Contains("metrics.k8s.io", $"{await ReadAsync("/apis")}", Exactly);
        Assert.Equal("100m 64Mi", UsageOf(Assert.Single((await ReadAsync($"{Metrics}/pods"))["items"]!.AsArray())!["containers"]![0]!));
        Assert.Empty((await ReadAsync($"{Metrics}/namespaces/default/pods?labelSelector=app"))["items"]!.AsArray());
        await _cluster.SimulatePodsAsync(PodBehavior.Usage(cpu: "2"), "hungry");
        Assert.Equal(["2 64Mi", "0 0"], (await ReadAsync($"{Metrics}/nodes"))["items"]!.AsArray().Select(node => UsageOf(node!)));

        await ScalesUpAsync();
        await _cluster.ApplyAsync("apiVersion: v1\nkind: Namespace\nmetadata: {name: brief}");
        await _cluster.DeleteAsync("namespace/brief");
        await _cluster.WaitForDeletionAsync("namespace/brief");
        await YieldsToApiServiceAsync();
    }

    private static string UsageOf(JsonNode item) => $"{item["usage"]!["cpu"]} {item["usage"]!["memory"]}";

    private async Task ScalesUpAsync()
    {
        await _cluster.ApplyAsync("""
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: busy}
            spec:
              selector: {matchLabels: {app: busy}}
              template:
                metadata: {labels: {app: busy}, annotations: {simulator.mk.dev/cpu: 200m}}
                spec: {containers: [{name: app, image: busy, resources: {requests: {cpu: 100m}}}]}
            ---
            apiVersion: autoscaling/v1
            kind: HorizontalPodAutoscaler
            metadata: {name: busy}
            spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: busy}, maxReplicas: 4, targetCPUUtilizationPercentage: 50}
            """);
        await _cluster.WaitForAsync("deployment/busy", busy => busy.Status("availableReplicas") == "4");
        await _cluster.DeleteAsync("hpa/busy");
        await _cluster.DeleteAsync("deployment/busy");
        await _cluster.WaitForListAsync("pods", left => left.Count == 0, labelSelector: "app=busy");
    }

    private async Task YieldsToApiServiceAsync()
    {
        await _cluster.ApplyAsync("""
            apiVersion: apiregistration.k8s.io/v1
            kind: APIService
            metadata: {name: v1beta1.metrics.k8s.io}
            spec: {group: metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 1, versionPriority: 1, service: {namespace: a, name: b}}
            """);
        await _cluster.WaitForAsync("apiservice/v1beta1.metrics.k8s.io", "Available=False");
        Assert.Contains("is not available", await RefusalAsync($"{Metrics}/pods"), Exactly);
        await _cluster.DeleteAsync("apiservice/v1beta1.metrics.k8s.io");
    }
}
