using System.Net;
using System.Text.Json.Nodes;
using k8s;
using k8s.Autorest;
using k8s.Models;
using MiniKube.Testing;
using Xunit;

namespace Outside;

public sealed class WidgetTests
{
    private static readonly TestClusterOptions Options = new() { WaitTimeout = TimeSpan.FromMinutes(5) };

    [Fact]
    public async Task Twenty_clusters_work_at_once()
    {
        Assert.False(Environment.IsPrivilegedProcess);
        var clusters = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => TestCluster.StartAsync(Options)));
        await Task.WhenAll(clusters.Select((cluster, index) => RunScenarioAsync(cluster, size: 1 + (index % 2))));
        // The first one is left running: it must end with this process.
        await Task.WhenAll(clusters.Skip(1).Select(cluster => cluster.DisposeAsync().AsTask()));
    }

    private static async Task RunScenarioAsync(TestCluster cluster, int size)
    {
        await using var webhooks = await WidgetWebhooks.StartAsync(await cluster.RedirectWebhooksAsync());
        await cluster.ApplyAsync("config/crds");
        await cluster.ApplyAsync("config/webhook");
        var refusal = await Assert.ThrowsAsync<TestClusterException>(() => cluster.ApplyAsync(Widget(11)));
        Assert.Contains("the widget is too large", refusal.Message, StringComparison.Ordinal);
        await cluster.ApplyAsync(Widget(size));
        var widget = await cluster.GetAsync("widgets.v2.example.com/web");
        Assert.Equal(size, (int)widget["spec"]!["replicas"]!);

        var account = await cluster.CreateServiceAccountAsync("operator");
        using var client = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(account.KubeconfigPath));
        var forbidden = await Assert.ThrowsAsync<HttpOperationException>(() => CreateDeploymentAsync(client, widget));
        Assert.Equal(HttpStatusCode.Forbidden, forbidden.Response.StatusCode);
        await cluster.ApplyAsync("config/rbac");
        await CreateDeploymentAsync(client, widget);

        await cluster.WaitForAsync("deployment/web", "Available");
        await cluster.WaitForListAsync("pods", pods => pods.Count(pod => (string?)pod["status"]!["phase"] == "Running") == size);

        await cluster.DeleteAsync("widgets.v1.example.com/web");
        await cluster.WaitForDeletionAsync("deployment/web");
        await cluster.WaitForListAsync("pods", pods => pods.Count == 0);
    }

    private static string Widget(int size) =>
        $"{{apiVersion: example.com/v1, kind: Widget, metadata: {{name: web}}, spec: {{size: {size} }} }}";

    private static Task<V1Deployment> CreateDeploymentAsync(Kubernetes client, JsonNode widget) =>
        client.AppsV1.CreateNamespacedDeploymentAsync(KubernetesJson.Deserialize<V1Deployment>($$"""
            {
              "metadata": {
                "name": "web",
                "ownerReferences": [
                  { "apiVersion": "example.com/v1", "kind": "Widget", "name": "web", "uid": "{{widget["metadata"]!["uid"]}}" }
                ]
              },
              "spec": {
                "replicas": {{widget["spec"]!["replicas"]}},
                "selector": { "matchLabels": { "app": "web" } },
                "template": {
                  "metadata": { "labels": { "app": "web" } },
                  "spec": { "containers": [{ "name": "web", "image": "nginx" }] }
                }
              }
            }
            """), "default");
}
