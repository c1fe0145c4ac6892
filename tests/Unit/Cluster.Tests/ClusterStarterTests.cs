using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cluster.Tests;

public sealed class ClusterStarterTests : IDisposable
{
    private static readonly ProgramImage Image = new("docker.io/library/mk-addons:1", "/usr/lib/dotnet", []);
    private static readonly JsonObject[] Objects = [.. AddonManifest.Names.SelectMany(name => AddonManifest.Read(name, Image, "/volumes"))];

    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-starter-").FullName);
    private readonly StringWriter _output = new();

    private LocalCluster Local => TestKinds.Cluster(new ClusterSpec(), _paths, TimeProvider.System);

    private Progress Progress => new(_output, TimeProvider.System);

    private ClusterStarter Starter => new(Local, Progress, TimeProvider.System);

    public void Dispose()
    {
        _output.Dispose();
        Directory.Delete(_paths.Root, recursive: true);
    }

    [Fact]
    public async Task A_node_that_is_not_ready_does_not_keep_the_manifests_from_being_applied()
    {
        var applied = await AppliedWithoutNodesAsync(isNew: false);
        Assert.Contains("mk-mirror-pods", applied);
        Assert.Equal(Objects.Select(o => (string?)o["metadata"]!["name"]).Order(), applied.Order());
    }

    /// <summary>The server answers only when it has all writes that can share a sync, so writes in a row would never end.</summary>
    [Fact]
    public async Task The_objects_of_an_add_on_are_written_together_and_before_its_workload()
    {
        await using var api = await ServeAsync();
        var (serve, arrived) = (api.Handler, 0);
        var together = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var others = AddonManifest.Read("dns", Image, "/volumes").Count(o => (string?)o["kind"] != "Deployment");
        api.Handler = async (http, body) =>
        {
            if (http.Request.Method == "PATCH")
            {
                if (Interlocked.Increment(ref arrived) == others) together.SetResult();
                await together.Task;
            }

            await serve(http, body);
        };
        await using var client = Local.Connect();
        var installer = new AddonInstaller(client, Image, "/volumes", TimeProvider.System) { Names = ["dns"], TimeLimit = TimeSpan.Zero };

        Assert.Empty(await installer.ApplyAsync(CancellationToken.None));
        Assert.Equal("Deployment", (string?)JsonNode.Parse(api.Requests.Last(r => r.Method == "PATCH").Body)!["kind"]);
    }

    [Fact]
    public async Task The_add_ons_of_a_new_cluster_wait_for_the_nodes_so_that_their_pods_are_spread() =>
        Assert.Empty(await AppliedWithoutNodesAsync(isNew: true));

    [Fact]
    public async Task The_policies_are_restored_even_if_a_node_does_not_import_the_images()
    {
        await using var api = await ServeAsync();
        var failure = new ClusterException("containerd does not respond");

        Assert.Same(failure, await Assert.ThrowsAsync<ClusterException>(() => FinishImportsAsync(Task.FromException<bool>(failure))));

        var policies = Objects.Where(o => $"{o["kind"]}".Contains("AdmissionPolicy", StringComparison.Ordinal));
        Assert.Contains("mk-mirror-pods", Applied(api));
        Assert.Equal(policies.Select(o => (string?)o["metadata"]!["name"]).Order(), Applied(api).Order());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_locked_out_node_needs_neither_its_images_nor_its_processes(bool hangs)
    {
        await using var api = await ServeAsync("""{"metadata": {"name": "locked-out-node-3"}}""");
        var import = new TaskCompletionSource<bool>();
        if (!hangs) import.SetException(new ClusterException("containerd does not respond"));

        await FinishImportsAsync(import.Task, "containerd-node-3");

        Assert.Contains("imported into 2 nodes", _output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_container_of_a_locked_out_node_is_not_asked_to_start_its_processes()
    {
        await using var api = await ServeAsync("""{"metadata": {"name": "locked-out-node-3"}}""");
        var cluster = TestKinds.Cluster(new ClusterSpec { ContainerNetwork = "172.30.0" }, _paths, TimeProvider.System);

        var startable = await new ClusterReadiness(cluster, [], Progress, TimeProvider.System).StartableAsync(cluster.Processes, default);

        Assert.Equal(cluster.ProcessesOf("node-3"), cluster.Processes.Except(startable));
    }

    [Fact]
    public async Task A_process_of_another_node_must_keep_running()
    {
        await using var api = await ServeAsync("""{"metadata": {"name": "locked-out-node-3"}}""");
        var failure = await Assert.ThrowsAsync<ClusterException>(() => FinishImportsAsync(Task.FromResult(true), "containerd-node-2"));
        Assert.StartsWith("containerd-node-2 has ended", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_add_ons_do_not_wait_for_the_pods_of_a_locked_out_node()
    {
        await using var api = await ServeAsync();
        var nodes = new ReadyNodes([1, 2], LockedOut: ["node-3"]);
        await Starter.InstallAddonsAsync(Image, Task.FromResult(nodes), isNew: false, CancellationToken.None);
        Assert.Contains("node-3 is locked out", _output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_does_not_remove_its_old_images_is_only_reported()
    {
        await Starter.RemoveOldImagesAsync(2, new ClusterStarter.NodeImageSet("", Image, null), CancellationToken.None);
        Assert.Contains("not removed from node-2", _output.ToString(), StringComparison.Ordinal);
    }

    /// <param name="import">That of node-3. The others have succeeded.</param>
    /// <param name="ended">The name of a process that is not running.</param>
    private Task FinishImportsAsync(Task<bool> import, string? ended = null)
    {
        var readiness = new ClusterReadiness(Local, [.. Local.Processes.Where(p => p.Name == ended)], Progress, TimeProvider.System);
        Dictionary<int, Task<bool>> imports = new() { [1] = Task.FromResult(true), [2] = Task.FromResult(true), [3] = import };
        return Starter.FinishImportsAsync(Image, imports, readiness, isNew: false, CancellationToken.None);
    }

    private async Task<List<string?>> AppliedWithoutNodesAsync(bool isNew)
    {
        await using var api = await ServeAsync();
        var failure = new ClusterException("node-3 is not Ready");

        Assert.Same(failure, await Assert.ThrowsAsync<ClusterException>(
            () => Starter.InstallAddonsAsync(Image, Task.FromException<ReadyNodes>(failure), isNew, CancellationToken.None)));

        return Applied(api);
    }

    /// <returns>The names of the objects that the server has received.</returns>
    private static List<string?> Applied(FakeApi api) =>
        [.. api.Requests.Where(r => r.Method == "PATCH").Select(r => (string?)JsonNode.Parse(r.Body)!["metadata"]!["name"])];

    private async Task<FakeApi> ServeAsync(string configMaps = "")
    {
        var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => (http.Request.Method, http.Request.Path.Value) switch
        {
            (_, "/apis") => FakeApi.JsonAsync(http, $$"""{"items": [{{string.Join(',', Objects.Select(Discovery))}}]}"""),
            (_, "/api/v1/namespaces/kube-system/configmaps") => FakeApi.JsonAsync(http, $$"""{"items": [{{configMaps}}]}"""),
            (_, "/api") or ("PATCH", _) => FakeApi.JsonAsync(http, "{}"),
            (_, { } path) when path.Split('/')[^1] is "deployments" or "daemonsets" or "services" or "storageclasses" =>
                FakeApi.JsonAsync(http, """{"items": []}"""),
            _ => FakeApi.StatusAsync(http, 404, "NotFound", "not found"),
        };
        Directory.CreateDirectory(_paths.Conf);
        await File.WriteAllTextAsync(_paths.AdminKubeconfig, $$$"""
            clusters: [{name: a, cluster: {server: "http://127.0.0.1:{{{api.Port}}}"}}]
            contexts: [{name: a, context: {cluster: a}}]
            current-context: a
            """);
        return api;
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
