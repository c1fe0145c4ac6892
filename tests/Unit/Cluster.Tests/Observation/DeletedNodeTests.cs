using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;

namespace MiniKube.Cluster.Tests.Observation;

public sealed class DeletedNodeTests
{
    [Fact]
    public async Task The_control_plane_remembers_a_machine_without_a_Node_until_it_is_locked_out()
    {
        var paths = new ClusterPaths(Directory.CreateTempSubdirectory("mk-deleted-").FullName);
        paths.CreateFolders();
        await using var api = await FakeApi.StartAsync();
        await File.WriteAllTextAsync(paths.AdminKubeconfig, $$$"""
            current-context: a
            contexts: [{name: a, context: {cluster: a, user: a}}]
            clusters: [{name: a, cluster: {server: "http://127.0.0.1:{{{api.Port}}}"}}]
            users: [{name: a, user: {}}]
            """);
        var spec = new ClusterSpec().On(new MachineSpec { Name = "m1", Address = "192.0.2.1", IsControlPlane = true });
        var known = new KnownMachines(TestKinds.Cluster(spec, paths, TimeProvider.System));
        const string Worker = """{"metadata": {"name": "m4"}, "status": {"addresses": [{"type": "InternalIP", "address": "192.0.2.4"}]}}""";

        Assert.Equal("", await VanishedAsync(Worker));
        Assert.Equal("m4", await VanishedAsync(""));
        Assert.Equal("m4", await VanishedAsync(""));
        Assert.Equal("", await VanishedAsync(Worker));
        Assert.Equal("m4", await VanishedAsync(""));

        api.Handler = (http, _) => FakeApi.JsonAsync(http, """{"metadata": {"name": "locked-out-m4"}}""");
        var reader = new SurveyReader(TestKinds.Cluster(spec, paths, TimeProvider.System), TimeProvider.System);
        Assert.Null(await reader.FindRunningAsync(known.Vanished[0], TimeSpan.Zero, default));
        Assert.Empty(known.Vanished);
        Directory.Delete(paths.Root, recursive: true);

        async Task<string> VanishedAsync(string nodes)
        {
            api.Handler = (http, _) => FakeApi.JsonAsync(http, $$"""{"items": [{{nodes}}]}""");
            Assert.Equal("", (await known.RefreshAsync(default)).Failure);
            return string.Join(' ', known.Vanished.Select(m => m.Name));
        }
    }
}
