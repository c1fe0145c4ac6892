using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Integration.Tests.Store;

namespace MiniKube.Integration.Tests.ApiServer;

public sealed class QuotaTests
{
    private const string Quotas = "/api/v1/namespaces/default/resourcequotas";
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    [Fact]
    public async Task Two_servers_fill_a_quota_with_few_writes_and_do_not_exceed_it()
    {
        using var folder = new TemporaryFolder();
        await using var member = new OurMember(folder["data"]);
        await member.StartAsync();
        await using var link = SlowLink.To(new Uri(member.Address), TimeSpan.FromMilliseconds(20));
        var store = $"http://127.0.0.1:{link.Port}";
        await using var first = await RunningApiServer.StartAsync(store);
        await using var second = await RunningApiServer.StartAsync(store);
        var quota = JsonNode.Parse("""{"metadata":{"name":"q"},"spec":{"hard":{"configmaps":"60"}}}""");
        var created = await first.SendAsync(HttpMethod.Post, Quotas, quota);
        await Task.WhenAll(first.GetAsync(Quotas), second.GetAsync(Quotas)); // waits for the caches

        var answers = await Task.WhenAll(Enumerable.Range(0, 100).Select(i =>
            (i % 2 == 0 ? first : second).SendAsync(HttpMethod.Post, ConfigMaps, RunningApiServer.ConfigMap($"c{i}", "v"))));

        Assert.Equal([(201, 60), (403, 40)], answers.CountBy(answer => answer.Code).Select(pair => (pair.Key, pair.Value)).Order());
        var writes = await first.WatchAsync($"{Quotas}?watch=1&resourceVersion={created.Version}")
            .TakeWhile(change => (string?)change.Object["status"]!["used"]!["configmaps"] != "60").CountAsync(CancellationToken.None);
        Assert.InRange(writes + 1, 1, 59);
    }
}
