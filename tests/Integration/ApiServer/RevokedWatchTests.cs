using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

public sealed class RevokedWatchTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings";

    [Fact]
    public async Task A_watch_ends_when_its_user_loses_the_permission()
    {
        await using var etcd = await EtcdProcess.StartAsync();
        await using var server = await RunningApiServer.StartAsync(etcd.Address);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await server.SendAsync(HttpMethod.Post, Bindings, JsonNode.Parse("""
            {"metadata":{"name":"bob"},"roleRef":{"kind":"ClusterRole","name":"cluster-admin"},"subjects":[{"kind":"User","name":"bob"}]}
            """));
        await server.GetAsync(Bindings); // waits for the cache that the authorizer reads
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps + "?watch=1") { Headers = { { "Impersonate-User", "bob" } } };
        using var watch = await server.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var events = new StreamReader(await watch.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
        await using var allowed = server.WatchAsync(ConfigMaps + "?watch=1&resourceVersion=0").GetAsyncEnumerator();
        await server.CreateConfigMapAsync("first");
        Assert.True(await allowed.MoveNextAsync());

        Assert.Equal(200, (await server.SendAsync(HttpMethod.Delete, Bindings + "/bob")).Code);

        var created = 0;
        do
        {
            await Task.Delay(100, limit.Token);
            await server.CreateConfigMapAsync($"c{created++}");
        }
        while (await events.ReadLineAsync(limit.Token) is not null);

        await server.CreateConfigMapAsync("last");
        while ((string?)allowed.Current.Object["metadata"]!["name"] != "last") Assert.True(await allowed.MoveNextAsync());
    }
}
