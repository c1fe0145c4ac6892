using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

[Trait("Part", "long")]
public sealed class RevokedWatchTests : IAsyncLifetime
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings";

    private EtcdProcess _etcd = null!;
    private RunningApiServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        _server = await RunningApiServer.StartAsync(_etcd.Address);
        await _server.SendAsync(HttpMethod.Post, Bindings, JsonNode.Parse("""
            {"metadata":{"name":"bob"},"roleRef":{"kind":"ClusterRole","name":"cluster-admin"},"subjects":[{"kind":"User","name":"bob"}]}
            """));
        await _server.GetAsync(Bindings); // waits for the cache that the authorizer reads
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task A_watch_ends_when_its_user_loses_the_permission()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var events = await WatchAndRevokeAsync();

        var created = 0;
        do
        {
            await Task.Delay(100, patience.Token);
            await _server.CreateConfigMapAsync($"c{created++}");
        }
        while (await events.ReadLineAsync(patience.Token) is not null);
    }

    [Fact]
    public async Task A_client_that_stalls_its_first_events_gets_nothing_that_was_written_after_it_lost_the_permission()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        // These are more than the buffers of the connection can hold.
        for (var i = 0; i < 16; i++)
        {
            await _server.SendAsync(HttpMethod.Post, ConfigMaps,
                JsonNode.Parse($$$"""{"metadata":{"name":"large-{{{i}}}"},"data":{"x":"{{{new string('x', 1_000_000)}}}"}}"""));
        }
        using var events = await WatchAndRevokeAsync();

        await _server.CreateConfigMapAsync("late");

        while (await events.ReadLineAsync(patience.Token) is { } line) Assert.DoesNotContain("\"late\"", line, StringComparison.Ordinal);
    }

    private async Task<StreamReader> WatchAndRevokeAsync()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps + "?watch=1") { Headers = { { "Impersonate-User", "bob" } } };
        var watch = await _server.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var events = new StreamReader(await watch.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
        await _server.CreateConfigMapAsync("allowed");
        Assert.NotNull(await events.ReadLineAsync());
        Assert.Equal(200, (await _server.SendAsync(HttpMethod.Delete, Bindings + "/bob")).Code);
        await _server.GetAsync(Bindings);
        return events;
    }
}
