using System.Text.Json.Nodes;
using MiniKube.Client.Tests;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Lifecycle;

namespace MiniKube.Cluster.Tests;

public sealed class ClusterStarterTests : IDisposable
{
    private static readonly ProgramImage Image = new("docker.io/library/mk-addons:1", "/usr/lib/dotnet", []);
    private static readonly JsonObject[] Objects = [.. AddonManifest.Names.SelectMany(name => AddonManifest.Read(name, Image, "/volumes"))];

    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-starter-").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public async Task A_node_that_is_not_ready_does_not_keep_the_manifests_from_being_applied()
    {
        var applied = await AppliedWithoutNodesAsync(isNew: false);
        Assert.Contains("mk-mirror-pods", applied);
        Assert.Equal(Objects.Select(o => (string?)o["metadata"]!["name"]), applied);
    }

    [Fact]
    public async Task The_add_ons_of_a_new_cluster_wait_for_the_nodes_so_that_their_pods_are_spread() =>
        Assert.Empty(await AppliedWithoutNodesAsync(isNew: true));

    /// <returns>The names of the objects that the server has received.</returns>
    private async Task<List<string?>> AppliedWithoutNodesAsync(bool isNew)
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => (http.Request.Method, http.Request.Path.Value) switch
        {
            (_, "/apis") => FakeApi.JsonAsync(http, $$"""{"items": [{{string.Join(',', Objects.Select(Discovery))}}]}"""),
            (_, "/api") or ("PATCH", _) => FakeApi.JsonAsync(http, "{}"),
            _ => FakeApi.StatusAsync(http, 404, "NotFound", "not found"),
        };
        Directory.CreateDirectory(_paths.Conf);
        await File.WriteAllTextAsync(_paths.AdminKubeconfig, $$$"""
            clusters: [{name: a, cluster: {server: "http://127.0.0.1:{{{api.Port}}}"}}]
            contexts: [{name: a, context: {cluster: a}}]
            current-context: a
            """);
        var time = TimeProvider.System;
        var starter = new ClusterStarter(new LocalCluster(new ClusterSpec(), _paths, time), new Progress(TextWriter.Null, time), time);
        var failure = new ClusterException("node-3 is not Ready");

        Assert.Same(failure, await Assert.ThrowsAsync<ClusterException>(
            () => starter.InstallAddonsAsync(Image, Task.FromException(failure), isNew, CancellationToken.None)));

        return [.. api.Requests.Where(r => r.Method == "PATCH").Select(r => (string?)JsonNode.Parse(r.Body)!["metadata"]!["name"])];
    }

    private static string Discovery(JsonObject item)
    {
        var parts = $"/{item["apiVersion"]}".Split('/');
        return $$$"""
            {"metadata": {"name": "{{{parts[^2]}}}"}, "versions": [{"version": "{{{parts[^1]}}}",
              "resources": [{"resource": "all", "responseKind": {"kind": "{{{item["kind"]}}}"}}]}]}
            """;
    }
}
