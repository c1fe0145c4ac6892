using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;

namespace MiniKube.Cluster.Tests.Joining;

public sealed class RemovalCheckTests
{
    /// <summary>The machine is m1, at 192.0.2.1.</summary>
    [Theory]
    [InlineData("m2", "192.0.2.2", true, true, true)]
    [InlineData("m1", "192.0.2.9", false, true, true)]
    [InlineData("m1", "192.0.2.1", true, true, false)]
    [InlineData("m2", "192.0.2.2", false, true, false)]
    [InlineData("m2", "192.0.2.2", true, false, false)]
    public async Task Only_a_ready_server_that_has_removed_or_replaced_a_machine_is_believed(
        string listed, string address, bool hasLeft, bool isReady, bool isRemoved)
    {
        var settings = ClusterSettings.Of(MachineFolderFixture.Spec, new ClusterPaths("/state")).ToJson();
        var record = new JsonObject { ["data"] = new JsonObject { ["settings"] = settings, [$"control-plane.{listed}"] = address } };
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => Path.GetFileName(http.Request.Path.Value) switch
        {
            "mk-cluster" => FakeApi.JsonAsync(http, record.ToJsonString()),
            "locked-out-m1" when hasLeft => FakeApi.JsonAsync(http, """{"metadata": {"labels": {"mk.dev/left": "true"}}}"""),
            "readyz" => FakeApi.JsonAsync(http, "{}", isReady ? 200 : 500),
            _ => FakeApi.StatusAsync(http, 404, "NotFound", "not found"),
        };
        await using var admin = api.Client();

        Assert.Equal(isRemoved, await RemovalCheck.HasRemovedAsync(admin, MachineFolderFixture.Spec.Machine!, CancellationToken.None));
    }
}
