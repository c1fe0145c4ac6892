using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Etcdserverpb;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>The API server with Debian's etcd, as clients see it.</summary>
[Trait("Part", "long")]
public sealed class ApiServerOnEtcdTests : IAsyncLifetime
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    private EtcdProcess _etcd = null!;
    private RunningApiServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        _server = await RunningApiServer.StartAsync(_etcd.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task AnObjectIsCreatedReadChangedAndDeleted()
    {
        JsonObject created = await _server.CreateConfigMapAsync("a");
        Assert.Equal((409, "AlreadyExists"),
            Result(await _server.SendAsync(HttpMethod.Post, ConfigMaps, RunningApiServer.ConfigMap("a", "x"))));
        Assert.Equal((string)created["metadata"]!["uid"]!, (string)(await _server.GetAsync($"{ConfigMaps}/a")).Body["metadata"]!["uid"]!);

        var patch = new JsonObject { ["data"] = new JsonObject { ["k"] = "2" } };
        Answer patched = await _server.SendAsync(HttpMethod.Patch, $"{ConfigMaps}/a", patch, "application/merge-patch+json");
        Assert.Equal((200, "2"), (patched.Code, (string)patched.Body["data"]!["k"]!));
        Assert.Equal((409, "Conflict"), Result(await _server.SendAsync(HttpMethod.Put, $"{ConfigMaps}/a", created)));
        Answer same = await _server.SendAsync(HttpMethod.Patch, $"{ConfigMaps}/a", patch.DeepClone(), "application/merge-patch+json");
        Assert.Equal(patched.Version, same.Version);

        Assert.Equal(200, (await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/a")).Code);
        Assert.Equal((404, "NotFound"), Result(await _server.GetAsync($"{ConfigMaps}/a")));
    }

    [Fact]
    public async Task AWatchContinuesAListWithoutLossOrRepetition()
    {
        await _server.CreateConfigMapAsync("before");
        string version = (await _server.GetAsync(ConfigMaps)).Version;
        await _server.CreateConfigMapAsync("one");
        await using IAsyncEnumerator<(string Type, JsonObject Object)> events =
            _server.WatchAsync($"{ConfigMaps}?watch=true&resourceVersion={version}&timeoutSeconds=20").GetAsyncEnumerator();
        await _server.CreateConfigMapAsync("two");
        await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/one");

        string[] seen = new string[3];
        for (int i = 0; i < seen.Length; i++)
        {
            Assert.True(await events.MoveNextAsync());
            seen[i] = $"{events.Current.Type} {(string)events.Current.Object["metadata"]!["name"]!}";
        }

        Assert.Equal(["ADDED one", "ADDED two", "DELETED one"], seen);
    }

    [Fact]
    public async Task AWatchContinuesAtAServerThatHasJustStarted()
    {
        await _server.CreateConfigMapAsync("a");
        string version = (await _server.GetAsync(ConfigMaps)).Version;
        await _server.CreateConfigMapAsync("b");
        await _server.SendAsync(HttpMethod.Put, $"{ConfigMaps}/a", RunningApiServer.ConfigMap("a", "changed"));
        await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/b");
        await using RunningApiServer later = await RunningApiServer.StartAsync(_etcd.Address);
        await later.CreateConfigMapAsync("c");

        List<string> seen = await later.WatchAsync($"{ConfigMaps}?watch=true&resourceVersion={version}&timeoutSeconds=20")
            .Take(4).Select(e => $"{e.Type} {(string?)e.Object["metadata"]?["name"]}").ToListAsync();

        Assert.Equal(["ADDED b", "MODIFIED a", "DELETED b", "ADDED c"], seen);
    }

    [Fact]
    public async Task AWatchFromAForgottenRevisionIsToldSo()
    {
        await _server.CreateConfigMapAsync("a");
        await new KV.KVClient(_etcd.Channel).CompactAsync(
            new CompactionRequest { Revision = long.Parse((await _server.GetAsync(ConfigMaps)).Version, null) });
        await using RunningApiServer later = await RunningApiServer.StartAsync(_etcd.Address); // it has not seen earlier revisions
        await foreach ((string type, JsonObject obj) in later.WatchAsync($"{ConfigMaps}?watch=true&resourceVersion=1&timeoutSeconds=5"))
        {
            Assert.Equal(("ERROR", 410), (type, (int)obj["code"]!));
            return;
        }

        Assert.Fail("the watch ended without a word");
    }

    [Fact]
    public async Task AStreamedListEndsInABookmark()
    {
        await _server.CreateConfigMapAsync("a");
        var seen = new List<string>();
        await foreach ((string type, JsonObject obj) in _server.WatchAsync(
            $"{ConfigMaps}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&timeoutSeconds=20"))
        {
            seen.Add(type);
            if (type != "BOOKMARK") continue;
            Assert.Equal("true", (string?)obj["metadata"]!["annotations"]!["k8s.io/initial-events-end"]);
            break;
        }

        Assert.Equal(["ADDED", "BOOKMARK"], seen);
    }

    [Fact]
    public async Task AQuietWatchEndsInABookmarkOfTheCurrentRevision()
    {
        string first = (await _server.GetAsync(ConfigMaps)).Version;
        await _server.CreateConfigMapAsync("a");
        string last = (await _server.GetAsync(ConfigMaps)).Version;

        var seen = await _server.WatchAsync($"{ConfigMaps}?watch=true&fieldSelector=metadata.name%3Db&resourceVersion={first}"
            + "&allowWatchBookmarks=true&timeoutSeconds=1").ToListAsync();

        Assert.Equal("BOOKMARK", seen[^1].Type);
        Assert.True(long.Parse((string)seen[^1].Object["metadata"]!["resourceVersion"]!, null) >= long.Parse(last, null));
    }

    [Fact]
    public async Task PagesOfAListAreOfOneRevision()
    {
        foreach (string name in new[] { "a", "b", "c" }) await _server.CreateConfigMapAsync(name);
        Answer first = await _server.GetAsync($"{ConfigMaps}?limit=2");
        await _server.CreateConfigMapAsync("d");

        Answer second = await _server.GetAsync($"{ConfigMaps}?limit=2&continue={(string)first.Body["metadata"]!["continue"]!}");

        Assert.Equal(["a", "b"], first.Names);
        Assert.Equal(["c"], second.Names);
        Assert.Equal(first.Version, second.Version);
        Assert.Equal(["a", "b", "c"],
            (await _server.GetAsync($"{ConfigMaps}?resourceVersion={first.Version}&resourceVersionMatch=Exact")).Names);
    }

    [Fact]
    public async Task LargeListsArriveWhole()
    {
        string value = new('x', 3000);
        await Parallel.ForEachAsync(Enumerable.Range(0, 60), async (i, _) => await _server.CreateConfigMapAsync($"c{i:D3}", value));

        Answer all = await _server.GetAsync(ConfigMaps);

        Assert.Equal(Enumerable.Range(0, 60).Select(i => $"c{i:D3}"), all.Names);
    }

    [Fact]
    public async Task ApplyConflictsNameTheOwner()
    {
        JsonObject config = RunningApiServer.ConfigMap("a", "1");
        Assert.Equal(201,
            (await _server.SendAsync(HttpMethod.Patch, $"{ConfigMaps}/a?fieldManager=one", config, "application/apply-patch+yaml")).Code);
        config["data"]!["k"] = "2";

        Answer conflict = await _server.SendAsync(HttpMethod.Patch, $"{ConfigMaps}/a?fieldManager=two", config,
            "application/apply-patch+yaml");

        Assert.Equal((409, "Conflict"), Result(conflict));
        Assert.Contains("one", (string)conflict.Body["message"]!, StringComparison.Ordinal);
        Assert.Equal(200,
            (await _server.SendAsync(HttpMethod.Patch, $"{ConfigMaps}/a?fieldManager=two&force=true", config,
                "application/apply-patch+yaml")).Code);
    }

    [Fact]
    public async Task AnotherServerReadsWhatThisOneWrote()
    {
        await using RunningApiServer other = await RunningApiServer.StartAsync(_etcd.Address);
        for (int i = 0; i < 20; i++)
        {
            await _server.CreateConfigMapAsync($"c{i}");
            Assert.Equal(200, (await other.GetAsync($"{ConfigMaps}/c{i}")).Code);
        }
    }

    [Fact]
    public async Task ADeletedClaimOfAServiceIsRestored()
    {
        const string Claim = "/apis/networking.k8s.io/v1/ipaddresses/10.96.0.1";
        Assert.Equal(200, (await _server.SendAsync(HttpMethod.Delete, Claim)).Code);

        await using RunningApiServer other = await RunningApiServer.StartAsync(_etcd.Address);

        Assert.Equal("kubernetes", (string?)(await other.GetAsync(Claim)).Body["spec"]?["parentRef"]?["name"]);
    }

    [Fact]
    public async Task WithoutTheStoreReadsWarnAndWritesSayWhy()
    {
        await _server.CreateConfigMapAsync("a");
        _etcd.Kill();

        Answer read = await _server.GetAsync(ConfigMaps);
        Answer write = await _server.SendAsync(HttpMethod.Post, ConfigMaps, RunningApiServer.ConfigMap("b", "x"));

        Assert.Equal((200, "a"), (read.Code, Assert.Single(read.Names)));
        Assert.Matches("^299 - \".*answered from the cache at revision [0-9]+, [0-9]+s old\"$", read.Warning);
        Assert.Equal((503, "ServiceUnavailable"), Result(write));
        Assert.Contains("the store cannot take the write", (string)write.Body["message"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WithoutTheStoreAProxyCanStartButGetsNoLatestList()
    {
        const string Services = "/api/v1/services";
        _server.Impersonate("system:kube-proxy");
        Assert.Equal(200, (await _server.GetAsync(Services)).Code);
        _etcd.Kill();

        Assert.Equal((503, "ServiceUnavailable"), Result(await _server.GetAsync(Services)));
        Answer first = await _server.GetAsync($"{Services}?resourceVersion=0");
        Assert.Equal("kubernetes", Assert.Single(first.Names));
        Assert.Equal(200, (await _server.GetAsync($"{Services}?watch=1&timeoutSeconds=1&resourceVersion={first.Version}")).Code);
    }

    [Fact]
    public async Task RequestsAndObjectsAreMetrics()
    {
        const string Secrets = "/api/v1/namespaces/default/secrets";
        var secret = JsonNode.Parse("""{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"}}""");
        await _server.GetAsync("/api/v1/endpoints");
        await _server.SendAsync(HttpMethod.Post, Secrets + "?dryRun=All", secret);
        await _server.SendAsync(HttpMethod.Patch, Secrets + "/a?fieldManager=test", secret, "application/apply-patch+yaml");
        int bytes = (await _server.ReadTextAsync(Secrets)).Length;
        string[] expected =
        [
            "requested_deprecated_apis.*\"endpoints\".* 1\n", "request_total.*POST.*secrets.*dry_run=\"All\",code=\"201\"} 1\n",
            "sli_duration_seconds_count.*APPLY.*secrets.* 1\n", $"response_sizes_sum.*LIST.*secrets.* {bytes}\n",
            "storage_objects{resource=\"secrets\"} 1\n", "storage_size_bytes{.*} [1-9]", "kubernetes_build_info{major=\"1\"",
        ];

        // A request is counted after its response has been sent.
        for (int i = 0; i < 600 && (await MissingAsync()).Length > 0; i++)
            await Task.Delay(100);
        Assert.Empty(await MissingAsync());

        async Task<string[]> MissingAsync()
        {
            string metrics = await _server.ReadTextAsync("/metrics");
            return [.. expected.Where(pattern => !Regex.IsMatch(metrics, pattern))];
        }
    }

    [Fact]
    public async Task HealthChecksAreMetrics() => Assert.Contains(
        "kubernetes_healthcheck{name=\"ping\",type=\"readyz\"} 1\n", await _server.ReadTextAsync("/metrics/slis"), StringComparison.Ordinal);

    [Fact]
    public async Task WarningsAreUtf8WithoutControlCharacters()
    {
        var body = new JsonObject { ["metadata"] = new JsonObject { ["name"] = "a" }, ["größe\u009b\u202e"] = 1 };

        Answer created = await _server.SendAsync(HttpMethod.Post, ConfigMaps, body);

        Assert.Matches("^299 - \"unknown field ..größe[ -~]+$", Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(created.Warning)));
    }

    [Theory]
    [InlineData("v1")]
    [InlineData("v1beta1")]
    public async Task TablesHaveColumnsAndRows(string version)
    {
        await _server.CreateConfigMapAsync("a");

        Answer table = await _server.SendAsync(HttpMethod.Get, ConfigMaps, accept: $"application/json;as=Table;v={version};g=meta.k8s.io");

        Assert.All([table.Body, table.Body["rows"]![0]!["object"]!], o => Assert.Equal($"meta.k8s.io/{version}", (string)o["apiVersion"]!));
        Assert.Equal("Table", (string)table.Body["kind"]!);
        Assert.Equal(["Name", "Data", "Age"], table.Body["columnDefinitions"]!.AsArray().Select(c => (string)c!["name"]!));
        Assert.Equal("a", (string)table.Body["rows"]![0]!["cells"]![0]!);
        Assert.Equal("PartialObjectMetadata", (string)table.Body["rows"]![0]!["object"]!["kind"]!);
    }

    private static (int, string) Result(Answer answer) => (answer.Code, answer.Reason);
}
