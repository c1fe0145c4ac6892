using Etcdserverpb;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>
/// The results and errors of lists for each combination of resourceVersion, resourceVersionMatch, limit and continue.
/// </summary>
[Trait("Part", "long")]
public sealed class ListRulesTests : IAsyncLifetime
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    private EtcdProcess _etcd = null!;
    private RunningApiServer _server = null!;
    private string _past = "";

    /// <summary>Now there are a, b and c. At the earlier revision there were a and b.</summary>
    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        _server = await RunningApiServer.StartAsync(_etcd.Address);
        await _server.CreateConfigMapAsync("a");
        await _server.CreateConfigMapAsync("b");
        _past = (await _server.GetAsync(ConfigMaps)).Version;
        await _server.CreateConfigMapAsync("c");
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task The_state_is_that_of_the_revision_asked_for()
    {
        (string Query, string Names)[] rules =
        [
            ($"resourceVersion={_past}", "a b c"), ($"resourceVersion={_past}&resourceVersionMatch=NotOlderThan&limit=5", "a b c"),
            ($"resourceVersion={_past}&resourceVersionMatch=Exact", "a b"), ($"resourceVersion={_past}&limit=5", "a b"),
            ($"resourceVersion={_past}&limit=1", "a"),
            ("resourceVersion=0&limit=1", "a b c"), ("limit=2", "a b"),
        ];

        // The second server was started later, so it reads earlier revisions from the store.
        await using var later = await RunningApiServer.StartAsync(_etcd.Address);
        foreach (var server in new[] { _server, later })
        {
            foreach (var (query, names) in rules)
                Assert.Equal((query, names), (query, string.Join(' ', (await server.GetAsync($"{ConfigMaps}?{query}")).Names)));
        }
    }

    [Fact]
    public async Task What_is_compacted_has_expired_and_a_page_of_it_may_go_on_with_the_present()
    {
        var first = await _server.GetAsync($"{ConfigMaps}?limit=1");
        await _server.CreateConfigMapAsync("d");
        await using var later = await RunningApiServer.StartAsync(_etcd.Address);
        await new KV.KVClient(_etcd.Channel).CompactAsync(
            new CompactionRequest { Revision = long.Parse((await later.GetAsync(ConfigMaps)).Version, null) });

        var exact = await later.GetAsync($"{ConfigMaps}?resourceVersion={_past}&limit=5");
        var next = await later.GetAsync($"{ConfigMaps}?limit=5&continue={Continue(first)}");

        Assert.Equal((410, "Expired", "The resourceVersion for the provided list is too old."),
            (exact.Code, exact.Reason, (string)exact.Body["message"]!));
        Assert.Equal((410, "Expired"), (next.Code, next.Reason));
        Assert.Equal(["b", "c", "d"], (await later.GetAsync($"{ConfigMaps}?limit=5&continue={Continue(next)}")).Names);
    }

    [Fact]
    public async Task Other_revisions_are_refused()
    {
        var token = Continue(await _server.GetAsync($"{ConfigMaps}?limit=1"));
        (string Query, int Code, string Message)[] rules =
        [
            ("resourceVersion=999999999&limit=5", 504, "Timeout: Too large resource version: 999999999, current: "),
            ("resourceVersion=x", 400, "invalid resource version: resourceVersion: Invalid value: \"x\""),
            ("continue=x", 400, "invalid continue token: continue key is not valid"),
            ($"continue={token}&resourceVersion={_past}", 400, "specifying resource version is not allowed when using continue"),
            ("resourceVersionMatch=Exact", 422,
                "ListOptions.meta.k8s.io \"\" is invalid: resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden unless resourceVersion is provided"),
        ];
        foreach (var (query, code, message) in rules)
        {
            var answer = await _server.GetAsync($"{ConfigMaps}?{query}");
            Assert.Equal((query, code), (query, answer.Code));
            Assert.StartsWith(message, (string)answer.Body["message"]!, StringComparison.Ordinal);
        }
    }

    private static string Continue(Answer answer) => (string)answer.Body["metadata"]!["continue"]!;
}
