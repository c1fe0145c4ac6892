using k8s;
using k8s.Autorest;

namespace MiniKube.Testing.Tests.Library;

public sealed class WaitTests(BareCluster shared) : IClassFixture<BareCluster>
{
    private readonly TestCluster _cluster = shared.Cluster;

    [Fact]
    public async Task A_condition_counts_only_for_the_current_generation()
    {
        await _cluster.ApplyAsync(Deployment("generations"));
        await SetAvailableAsync(generation: 1);
        await _cluster.WaitForAsync("deploy/generations", "available");
        await Assert.ThrowsAsync<TimeoutException>(
            () => _cluster.WaitForAsync("deploy/generations", "Available=False", timeout: TimeSpan.Zero));

        await _cluster.PatchAsync("deploy/generations", """{"spec": {"replicas": 2}}""");
        var waiting = _cluster.WaitForAsync("deploy/generations", "Available");
        await Assert.ThrowsAsync<TimeoutException>(() => _cluster.WaitForAsync("deploy/generations", "Available", timeout: TimeSpan.Zero));
        await SetAvailableAsync(generation: 2);
        Assert.Equal(2, (int)(await waiting)["status"]!["observedGeneration"]!);

        Task SetAvailableAsync(int generation) => _cluster.PatchAsync("deploy/generations",
            $$"""{ "status": { "observedGeneration": {{generation}}, "conditions": [{ "type": "Available", "status": "True" }] } }""",
            subresource: "status");
    }

    [Fact]
    public async Task Waits_follow_an_object_from_creation_to_deletion()
    {
        var listed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var watching = _cluster.WaitForListAsync("cm", all => !listed.TrySetResult() && all.Count == 1, labelSelector: "test=life");
        var filled = _cluster.WaitForAsync("cm/life", map => (string?)map["data"]!["a"] == "1", timeout: TimeSpan.MaxValue);
        await listed.Task;
        await _cluster.ApplyAsync("{apiVersion: v1, kind: ConfigMap, metadata: {name: life, labels: {test: life}, finalizers: [a.b/c]}}");
        Assert.Equal("life", (string?)Assert.Single(await watching)["metadata"]!["name"]);
        await _cluster.PatchAsync("cm/life", """{"data": {"a": "1"}}""");
        await filled;

        await _cluster.DeleteAsync("cm/life");
        var gone = _cluster.WaitForDeletionAsync("cm/life");
        var stuck = await Assert.ThrowsAsync<TimeoutException>(() => _cluster.WaitForDeletionAsync("cm/life", timeout: TimeSpan.Zero));
        AssertSays(stuck, "finalizers:\n    - a.b/c");
        await _cluster.PatchAsync("cm/life", """{"metadata": {"finalizers": null}}""");
        await gone;
    }

    [Fact]
    public async Task A_failed_wait_shows_the_object_its_events_and_the_writes_with_their_authors()
    {
        await _cluster.ApplyAsync(Deployment("report"));
        await _cluster.ApplyAsync("""
            apiVersion: v1
            kind: Event
            metadata: {name: report.1}
            involvedObject: {apiVersion: apps/v1, kind: Deployment, namespace: default, name: report}
            source: {component: shop-operator}
            type: Warning
            reason: OutOfStock
            message: no widgets left
            """);
        using var alice = (await _cluster.CreateUserAsync("alice", ["system:masters"])).Client();
        var read = await alice.AppsV1.ReadNamespacedDeploymentAsync("report", "default");
        await alice.AppsV1.ReplaceNamespacedDeploymentAsync(read, "report", "default");

        var failure = await Assert.ThrowsAsync<TimeoutException>(() =>
            _cluster.WaitForAsync("deploy/report", d => (int)d["status"]!["readyReplicas"]! == 1, timeout: TimeSpan.FromMilliseconds(50)));

        AssertSays(failure, "waiting for deployment/report in namespace default to satisfy d => (int)d[\"status\"]",
            "The predicate threw:\n  NullReferenceException", "\n    replicas: 1\n",
            "Warning OutOfStock deployment/report, from shop-operator: no widgets left",
            "patch deployments.apps default/report by mk-testing\n", "update deployments.apps default/report by alice");
        Assert.DoesNotContain("managedFields", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_for_a_missing_object_shows_similar_ones_and_refused_requests()
    {
        await _cluster.ApplyAsync("{apiVersion: v1, kind: Secret, metadata: {name: lost}, data: {key: c2VjcmV0}}", "kube-public");
        using var mallory = (await _cluster.CreateUserAsync("mallory")).Client();
        await Assert.ThrowsAsync<HttpOperationException>(() => mallory.CoreV1.ListNamespacedSecretAsync("default"));

        var missing = await Assert.ThrowsAsync<TimeoutException>(
            () => _cluster.WaitForCreationAsync("secret/lost", timeout: TimeSpan.Zero));
        var present = await Assert.ThrowsAsync<TimeoutException>(
            () => _cluster.WaitForAsync("secret/lost", "Ready", "kube-public", TimeSpan.Zero));

        AssertSays(missing, "It does not exist.", "kube-public/lost", "list secrets default by mallory", "403 Forbidden");
        AssertSays(present, "key: REDACTED");
    }

    [Fact]
    public async Task A_wait_can_be_cancelled_and_refuses_a_malformed_condition()
    {
        using var cancellation = new CancellationTokenSource();
        var waiting = _cluster.WaitForCreationAsync("cm/never", cancellationToken: cancellation.Token);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Assert.ThrowsAsync<ArgumentException>(() => _cluster.WaitForAsync("cm/never", "condition=Ready"));
    }

    private static void AssertSays(Exception failure, params string[] parts) => Assert.All(parts,
        part => Assert.True(failure.Message.Contains(part, StringComparison.Ordinal), $"no {part} in:\n{failure.Message}"));

    private static string Deployment(string name) => $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: {{name}} }
        spec:
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: web, image: nginx }] }
        """;
}
