using System.Text.Json.Nodes;

namespace MiniKube.Integration.Tests.Hosting;

public sealed class TwoControlPlanesTests
{
    private const string Nodes = "/api/v1/nodes";

    [Fact]
    public async Task Two_run_in_one_process_and_one_can_be_stopped_and_started_again()
    {
        await using var first = new HostedControlPlane();
        await using var second = new HostedControlPlane();
        await Task.WhenAll(first.StartAsync(), second.StartAsync());

        // The same Deployment has other pods in each, on that cluster's own node.
        await Task.WhenAll(AddNodeAsync(first, "one"), AddNodeAsync(second, "two"));
        var pods = await Task.WhenAll(ScaleAsync(first, replicas: 2, "one"), ScaleAsync(second, replicas: 1, "two"));
        Assert.Empty(pods[0].Intersect(pods[1]));
        Assert.Equal(["one"], (await first.ListAsync(Nodes)).Select(n => Text(n, "metadata", "name")));
        Assert.Equal(["two"], (await second.ListAsync(Nodes)).Select(n => Text(n, "metadata", "name")));

        await first.StopAsync();
        await Assert.ThrowsAsync<HttpRequestException>(() => first.SendAsync(HttpMethod.Get, Nodes));
        Assert.Superset(pods[1], await ScaleAsync(second, replicas: 2, "two"));

        // It still has its node and its pods, and its controllers and its scheduler work again.
        await first.StartAsync();
        Assert.Superset(pods[0], await ScaleAsync(first, replicas: 3, "one"));
        Assert.Superset(pods[1], await ScaleAsync(second, replicas: 3, "two"));
    }

    private static Task AddNodeAsync(HostedControlPlane cluster, string name) => cluster.CreateAsync(Nodes, $$"""
        {
          "apiVersion": "v1", "kind": "Node", "metadata": { "name": "{{name}}" },
          "status": { "capacity": { "cpu": "1", "memory": "1Gi", "pods": "10" } }
        }
        """);

    /// <summary>The pods tolerate every taint, because the node has no kubelet and is never ready.</summary>
    /// <returns>The UIDs of the pods, once all are bound.</returns>
    private static async Task<HashSet<string?>> ScaleAsync(HostedControlPlane cluster, int replicas, string node)
    {
        await cluster.ApplyAsync("/apis/apps/v1/namespaces/default/deployments/web", $$"""
            apiVersion: apps/v1
            kind: Deployment
            metadata: { name: web }
            spec:
              replicas: {{replicas}}
              selector: { matchLabels: { app: web } }
              template:
                metadata: { labels: { app: web } }
                spec:
                  containers: [{ name: web, image: web }]
                  tolerations: [{ operator: Exists }]
            """);
        var pods = await cluster.ListAsync("/api/v1/namespaces/default/pods",
            until: all => all.Length == replicas && all.All(p => Text(p, "spec", "nodeName") is not null));
        Assert.All(pods, p => Assert.Equal(node, Text(p, "spec", "nodeName")));
        return [.. pods.Select(p => Text(p, "metadata", "uid"))];
    }

    private static string? Text(JsonNode obj, string part, string field) => (string?)obj[part]?[field];
}
