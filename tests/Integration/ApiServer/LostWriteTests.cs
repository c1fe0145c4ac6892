using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>One of two API servers loses its connection to the store during a write, and cannot tell whether the write has arrived.
/// </summary>
[Trait("Part", "long")]
public sealed class LostWriteTests : IAsyncLifetime
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Counter = ConfigMaps + "/counter";
    private const string New = ConfigMaps + "/new";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private EtcdProcess _etcd = null!;
    private LossyRelay _relay = null!;
    private RunningApiServer _relayed = null!;
    private RunningApiServer _other = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        _relay = new LossyRelay(_etcd.Address);
        _other = await RunningApiServer.StartAsync(_etcd.Address);
        _relayed = await RunningApiServer.StartInProcessAsync(_relay.Address,
            o => o with { Store = o.Store with { AttemptTimeout = Limit, WriteBudget = Limit, ReadBudget = Limit } });
        // Without managedFields, which contain the time, equal changes give equal objects.
        await _other.CreateConfigMapAsync("counter");
        await PatchAsync(_other, """[{"op":"add","path":"/metadata/finalizers","value":["a.example/x"]}]""");
        await PatchAsync(_other, """[{"op":"replace","path":"/metadata/managedFields","value":[{}]}]""");
        await _relayed.GetAsync(Counter); // fills its cache, so that the next request with this key is the write
    }

    public async ValueTask DisposeAsync()
    {
        await _relayed.DisposeAsync();
        await _other.DisposeAsync();
        await _relay.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task A_patch_whose_response_is_lost_is_applied_once()
    {
        var lost = LoseAsync(isDelivered: true, async () =>
        {
            while (await CountAsync() == 1) await Task.Delay(10);
        });

        Assert.Equal(200, (await AppendAsync(_relayed)).Code);

        await lost;
        Assert.Equal(2, await CountAsync());
    }

    [Fact]
    public async Task An_equal_patch_of_another_client_is_not_mistaken_for_a_lost_one()
    {
        var lost = LoseAsync(isDelivered: false, () => AppendAsync(_other));

        Assert.Equal(200, (await AppendAsync(_relayed)).Code);

        await lost;
        Assert.Equal(3, await CountAsync());
        Assert.EndsWith("}", (await _other.ReadTextAsync(Counter)).TrimEnd('\n'), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_deletion_by_another_client_is_not_mistaken_for_a_lost_one()
    {
        await PatchAsync(_other, """[{"op":"remove","path":"/metadata/finalizers"}]""");
        await _relayed.GetAsync(Counter);
        var lost = LoseAsync(isDelivered: false, async () => Assert.Equal(200, (await _other.SendAsync(HttpMethod.Delete, Counter)).Code));

        var answer = await _relayed.SendAsync(HttpMethod.Delete, Counter);

        await lost;
        Assert.Equal(504, answer.Code);
        Assert.Contains("has been deleted", (string?)answer.Body["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_creation_whose_response_is_lost_does_not_bring_back_the_deleted_object()
    {
        string? version = null;
        var lost = _relay.LoseAsync("/default/new"u8, isDelivered: true, async () =>
        {
            while ((version = VersionOf(await _other.GetAsync(New))) is null) await Task.Delay(10);
            await _other.SendAsync(HttpMethod.Delete, New);
        });

        var answer = await CreateNewAsync(_relayed);

        await lost.WaitAsync(Limit);
        Assert.Equal((201, version), (answer.Code, VersionOf(answer)));
        Assert.Equal(404, (await _other.GetAsync(New)).Code);
    }

    [Fact]
    public async Task A_creation_that_reaches_the_store_late_does_not_bring_back_the_deleted_object()
    {
        var deleted = new TaskCompletionSource();
        var delivered = _relay.DelayAsync("/default/new"u8, () => deleted.Task);
        Assert.Equal(201, (await CreateNewAsync(_relayed)).Code);
        Assert.Equal(200, (await _other.SendAsync(HttpMethod.Delete, New)).Code);

        deleted.SetResult();

        await delivered.WaitAsync(Limit);
        Assert.Equal(404, (await _other.GetAsync(New)).Code);
        Assert.Equal(201, (await CreateNewAsync(_other)).Code);
    }

    [Fact]
    public async Task The_creation_by_another_client_is_not_mistaken_for_a_lost_one()
    {
        var lost = _relay.LoseAsync("/default/new"u8, isDelivered: false, () => CreateNewAsync(_other));

        Assert.Equal(409, (await CreateNewAsync(_relayed)).Code);

        await lost.WaitAsync(Limit);
    }

    [Fact]
    public async Task A_pod_is_removed_if_the_response_to_its_mark_is_lost()
    {
        const string Default = "/api/v1/namespaces/default", Pod = Default + "/pods/brief";
        await _other.SendAsync(HttpMethod.Post, Default + "/serviceaccounts", JsonNode.Parse("""{"metadata":{"name":"default"}}"""));
        await _other.SendAsync(HttpMethod.Post, Default + "/pods",
            JsonNode.Parse("""{"metadata":{"name":"brief"},"spec":{"containers":[{"name":"a","image":"b"}]}}"""));
        string version = (await _relayed.GetAsync(Pod)).Version;
        var lost = _relay.LoseAsync("/default/brief"u8, isDelivered: true, async () =>
        {
            while ((await _other.GetAsync(Pod)).Version == version) await Task.Delay(10);
        });

        Assert.Equal(200, (await _relayed.SendAsync(HttpMethod.Delete, $"{Pod}?resourceVersion={version}")).Code);

        await lost.WaitAsync(Limit);
        Assert.Equal(404, (await _other.GetAsync(Pod)).Code);
    }

    [Fact]
    public async Task A_Service_releases_its_port_even_if_the_response_to_its_deletion_is_lost()
    {
        const string Services = "/api/v1/namespaces/default/services";
        var service = JsonNode.Parse("""{"metadata":{"name":"web"},"spec":{"type":"NodePort","ports":[{"port":80,"nodePort":30080}]}}""");
        Assert.Equal(201, (await _other.SendAsync(HttpMethod.Post, Services, service)).Code);
        await _relayed.GetAsync(Services + "/web");
        var lost = _relay.LoseAsync("/default/web"u8, isDelivered: true, async () =>
        {
            while ((await _other.GetAsync(Services + "/web")).Code == 200) await Task.Delay(10);
        });

        Assert.Equal(504, (await _relayed.SendAsync(HttpMethod.Delete, Services + "/web")).Code);

        await lost.WaitAsync(Limit);
        service!["metadata"]!["name"] = "next";
        Assert.Equal(201, (await _relayed.SendAsync(HttpMethod.Post, Services, service)).Code);
    }

    [Fact]
    public async Task A_deleted_Service_is_reported_as_deleted_even_if_its_address_cannot_be_released()
    {
        const string Services = "/api/v1/namespaces/default/services";
        await using var server = await RunningApiServer.StartAsync(_relay.Address);
        var service = JsonNode.Parse("""{"metadata":{"name":"web"},"spec":{"ports":[{"port":80}]}}""");
        var address = (string?)(await server.SendAsync(HttpMethod.Post, Services, service)).Body["spec"]!["clusterIP"];
        var lost = _relay.LoseAsync(Encoding.UTF8.GetBytes($"/ipaddresses/{address}"), isDelivered: false, KillStoreAsync);

        Assert.Equal(200, (await server.SendAsync(HttpMethod.Delete, Services + "/web")).Code);

        await lost.WaitAsync(Limit);
    }

    [Theory]
    [InlineData("POST", "", """{"metadata":{"name":"new"}}""")]
    [InlineData("PUT", "/counter", """{"metadata":{"name":"counter"},"data":{"a":"b"}}""")]
    [InlineData("DELETE", "/counter", "{}")]
    public async Task A_write_that_the_store_never_confirms_gets_504(string method, string path, string body)
    {
        await using var server = await RunningApiServer.StartAsync(_relay.Address);
        await server.GetAsync(Counter);
        var lost = _relay.LoseAsync(method == "POST" ? "/default/new"u8 : "/default/counter"u8, isDelivered: true, KillStoreAsync);

        var answer = await server.SendAsync(new HttpMethod(method), ConfigMaps + path, JsonNode.Parse(body));

        await lost.WaitAsync(Limit);
        Assert.Equal(504, answer.Code);
        Assert.Contains("may or may not be applied", (string?)answer.Body["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_that_waits_for_the_store_ends_at_the_timeout_of_its_client()
    {
        Assert.Equal(400, (await _relayed.GetAsync(Counter + "?timeout=soon")).Code);
        var answered = new TaskCompletionSource();
        var lost = LoseAsync(isDelivered: false, () => answered.Task);

        var answer = await _relayed.SendAsync(HttpMethod.Delete, Counter + "?dryRun=All&timeout=1s");

        answered.SetResult();
        await lost;
        Assert.Equal((504, "Timeout: request did not complete within the allotted timeout"), (answer.Code, (string?)answer.Body["message"]));
    }

    private static Task<Answer> CreateNewAsync(RunningApiServer server) =>
        server.SendAsync(HttpMethod.Post, ConfigMaps, JsonNode.Parse("""{"metadata":{"name":"new"}}"""));

    private static string? VersionOf(Answer answer) => (string?)answer.Body["metadata"]?["resourceVersion"];

    private static Task<Answer> AppendAsync(RunningApiServer server) =>
        PatchAsync(server, """[{"op":"add","path":"/metadata/finalizers/-","value":"a.example/x"}]""");

    private static Task<Answer> PatchAsync(RunningApiServer server, string patch) =>
        server.SendAsync(HttpMethod.Patch, Counter, JsonNode.Parse(patch), "application/json-patch+json");

    private Task LoseAsync(bool isDelivered, Func<Task> meanwhile) =>
        _relay.LoseAsync("/configmaps/default/counter"u8, isDelivered, meanwhile).WaitAsync(Limit);

    private Task KillStoreAsync()
    {
        _etcd.Kill();
        return Task.CompletedTask;
    }

    private async Task<int> CountAsync() => (await _other.GetAsync(Counter)).Body["metadata"]!["finalizers"]!.AsArray().Count;
}
