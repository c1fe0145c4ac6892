namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class DrainTests : ApiCommandTests
{
    private const string Pods = """
        {"kind": "PodList", "apiVersion": "v1", "metadata": {}, "items": [
          {"metadata": {"name": "web", "namespace": "default", "uid": "1"}, "spec": {"containers": [{"name": "web"}]}}
        ]}
        """;

    [Theory]
    [InlineData("--disable-eviction=false", "evicting pod default/web (server dry run)\n")]
    [InlineData("--disable-eviction=true", "")]
    public async Task A_dry_run_on_the_server_asks_it_to_persist_nothing(string way, string evicting)
    {
        Api.Handler = (http, _) => FakeApi.JsonAsync(http, http.Request.Path.Value switch
        {
            "/api/v1/nodes/node-1" => """{"kind": "Node", "apiVersion": "v1", "metadata": {"name": "node-1"}}""",
            "/api/v1/pods" => Pods,
            _ => """{"kind": "Status", "apiVersion": "v1", "status": "Success"}""",
        });
        var drained = await RunAsync("drain", "node-1", "--force", "--dry-run=server", way);
        Assert.Equal(0, drained.ExitCode);
        Assert.Equal($"node/node-1 cordoned (server dry run)\n{evicting}node/node-1 drained (server dry run)\n", drained.Output);
        Assert.Equal(2, Changes().Count);
        Assert.All(Changes(), r => Assert.Contains("dryRun", r.Path + r.Body, StringComparison.Ordinal));
    }

    [Fact]
    public async Task It_waits_for_a_pod_whose_namespace_is_being_deleted()
    {
        Serve(Pods);
        var drained = await RunAsync("drain", "node-1", "--force");
        Assert.EndsWith("pod/web evicted\nnode/node-1 drained\n", drained.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("real", "ignoring DaemonSet-managed Pods")]
    [InlineData("missing", "cannot delete Pods that declare no controller")]
    [InlineData("", "cannot delete Pods that declare no controller")]
    public async Task Only_pods_of_an_existing_DaemonSet_are_ignored(string owner, string expected)
    {
        Serve($$$"""
            {"kind": "PodList", "apiVersion": "v1", "items": [{"metadata": {"name": "web", "namespace": "default", "ownerReferences": [
              {"apiVersion": "apps/v1", "kind": "DaemonSet", "name": "{{{owner}}}", "uid": "2", "controller": true}]}}]}
            """);
        Assert.Contains(expected, (await RunAsync("drain", "node-1", "--ignore-daemonsets")).Error, StringComparison.Ordinal);
    }

    /// <summary>A server with the DaemonSet <c>real</c>, which refuses evictions because the namespace is being deleted.</summary>
    private void Serve(string pods) => Api.Handler = (http, _) => http.Request.Path.Value switch
    {
        "/api/v1/nodes/node-1" => FakeApi.JsonAsync(http, """{"kind": "Node", "apiVersion": "v1", "metadata": {"name": "node-1"}}"""),
        "/api/v1/pods" => FakeApi.JsonAsync(http, pods),
        "/apis/apps/v1/namespaces/default/daemonsets/real" => FakeApi.JsonAsync(http, """{"kind": "DaemonSet", "apiVersion": "apps/v1"}"""),
        "/api/v1/namespaces/default/pods/web/eviction" => FakeApi.JsonAsync(http, """
            {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": 403, "reason": "Forbidden", "message": "terminating",
             "details": {"causes": [{"reason": "NamespaceTerminating"}]}}
            """, 403),
        _ => FakeApi.StatusAsync(http, 404, "NotFound", "not found"),
    };
}
