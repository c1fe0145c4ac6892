using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>What a controller sees in watches and status codes. The expected values are those of kube-apiserver 1.36.</summary>
[Trait("Part", "long")]
public sealed class ControllerViewTests(ControllerViewTests.Cluster cluster) : IClassFixture<ControllerViewTests.Cluster>
{
    private const string Default = "/api/v1/namespaces/default";
    private const string Pods = Default + "/pods";
    private const string Definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private const string Merge = "application/merge-patch+json";
    private const string Apply = "application/apply-patch+yaml";

    /// <summary>One server without protections, as in a test cluster.</summary>
    public sealed class Cluster : IAsyncLifetime
    {
        private EtcdProcess _etcd = null!;

        public RunningApiServer Server { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            _etcd = await EtcdProcess.StartAsync();
            Server = await RunningApiServer.StartAsync(_etcd.Address, o => o with { Protections = false });
            await Server.SendAsync(HttpMethod.Post, $"{Default}/serviceaccounts", JsonNode.Parse("""{"metadata":{"name":"default"}}"""));
        }

        public async ValueTask DisposeAsync()
        {
            await Server.DisposeAsync();
            await _etcd.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("", "Pending", "/p")]
    [InlineData("", "Pending", "/p?resourceVersion=VERSION")]
    [InlineData("", "Pending", "?fieldSelector=metadata.name=p")]
    [InlineData("n", "Running", "/p?gracePeriodSeconds=0")]
    [InlineData("n", "Failed", "/p")]
    public async Task A_pod_that_is_removed_at_once_is_marked_first(string node, string phase, string target)
    {
        await CreatePodAsync("p", node);
        Answer pod = await SendAsync(200, "PATCH", $"{Pods}/p/status", $$"""{"status":{"phase":"{{phase}}"} }""", Merge);

        Answer deleted = await SendAsync(200, "DELETE", Pods + target.Replace("VERSION", pod.Version, StringComparison.Ordinal));

        Assert.Equal(["MODIFIED marked grace=0 generation=2", "DELETED marked grace=0 generation=2"], await EventsAsync(Pods, pod));
        if (target[0] == '/') Assert.Equal("marked grace=0 generation=2", Describe(deleted.Body));
    }

    [Fact]
    public async Task A_dry_run_and_a_failed_precondition_leave_no_mark_but_an_eviction_does()
    {
        Answer pod = await CreatePodAsync("e", "");

        Assert.Equal("marked grace=0 generation=2", Describe((await SendAsync(200, "DELETE", $"{Pods}/e?dryRun=All")).Body));
        await SendAsync(409, "DELETE", $"{Pods}/e?resourceVersion=1");
        await SendAsync(201, "POST", $"{Pods}/e/eviction", """{"metadata":{"name":"e"}}""");

        Assert.Equal(
            ["MODIFIED unmarked grace= generation=1", "MODIFIED marked grace=0 generation=2", "DELETED marked grace=0 generation=2"],
            await EventsAsync(Pods, pod));
    }

    [Fact]
    public async Task A_second_delete_does_not_change_a_namespace_that_has_content()
    {
        const string Namespaces = "/api/v1/namespaces", Team = """{"metadata":{"name":"team"}}""";
        Answer team = await SendAsync(201, "POST", Namespaces, Team);

        Answer first = await SendAsync(200, "DELETE", $"{Namespaces}/team");
        Assert.Equal(first.Version, (await SendAsync(200, "DELETE", $"{Namespaces}/team?propagationPolicy=Foreground")).Version);
        await SendAsync(200, "PUT", $"{Namespaces}/team/finalize", Team);

        Assert.Equal(["MODIFIED marked grace= generation=", "DELETED marked grace= generation="], await EventsAsync(Namespaces, team));
    }

    [Fact]
    public async Task A_definition_keeps_its_generation_and_does_not_wait_for_the_garbage_collector()
    {
        Answer definition = await DefineAsync("a.io");

        await SendAsync(200, "DELETE", $"{Definitions}/ws.a.io?propagationPolicy=Foreground");

        Assert.Equal(["MODIFIED marked grace= generation=1", "MODIFIED marked grace= generation=1", "DELETED marked grace= generation=1"],
            await EventsAsync(Definitions, definition));
    }

    [Fact]
    public async Task Malformed_requests_get_the_codes_of_Kubernetes()
    {
        const string Things = "/apis/b.io/v1/ws", Head = "apiVersion: b.io/v1\nkind: W\n";
        await DefineAsync("b.io");
        await SendAsync(201, "POST", Things, Head + "metadata: {name: w}\nday: [1]", "application/yaml");

        await SendAsync(500, "GET", $"{Things}/w?resourceVersion=x");
        await SendAsync(500, "GET", $"{Things}?watch=1&resourceVersion=x");
        await SendAsync(500, "PATCH", $"{Things}/w", """{"metadata":{"resourceVersion":"x"}}""", Merge);
        await SendAsync(422, "PATCH", $"{Things}/w", """{"metadata":{"labels":1}}""", Merge);
        await SendAsync(422, "PATCH", $"{Things}/w?fieldValidation=Strict", """{"unknown":1}""", Merge);
        await SendAsync(422, "PATCH", $"{Things}/new?fieldManager=m", Head + "size: 1.5", Apply);
        foreach (string field in (string[])["unknown: 1", "size: x", "metadata: {labels: {a: 1}}", "metadata: {finalizers: [a/b, a/b]}"])
            Assert.Empty((await SendAsync(500, "PATCH", $"{Things}/new?fieldManager=m", Head + field, Apply)).Reason);
    }

    [Fact]
    public async Task A_watch_from_a_future_revision_gets_an_error_event()
    {
        const string Query = "watch=1&resourceVersion=999999999&sendInitialEvents=true&resourceVersionMatch=NotOlderThan";
        var (type, status) = await cluster.Server.WatchAsync($"{Pods}?{Query}").SingleAsync();

        Assert.Equal(("ERROR", 504), (type, (int)status["code"]!));
    }

    [Fact]
    public async Task A_quota_applies_once_its_status_has_the_limit()
    {
        const string Quotas = Default + "/resourcequotas", Secret = """{"metadata":{"generateName":"s"}}""";
        await SendAsync(201, "POST", Quotas, """{"metadata":{"name":"q"},"spec":{"hard":{"secrets":"0"}}}""");
        await SendAsync(200, "GET", Quotas); // waits for the cache
        await SendAsync(201, "POST", $"{Default}/secrets", Secret);

        await SendAsync(200, "PATCH", $"{Quotas}/q/status", """{"status":{"hard":{"secrets":"0"},"used":{"secrets":"1"}}}""", Merge);
        await SendAsync(200, "GET", Quotas);
        await SendAsync(403, "POST", $"{Default}/secrets", Secret);
    }

    [Fact]
    public async Task The_priority_classes_of_the_system_are_deleted_only_with_their_collection()
    {
        await SendAsync(403, "DELETE", "/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical");
        await SendAsync(200, "DELETE", "/apis/scheduling.k8s.io/v1/priorityclasses");
    }

    private static string Describe(JsonObject obj) => $"{(obj["metadata"]!["deletionTimestamp"] is null ? "unmarked" : "marked")} "
        + $"grace={obj["metadata"]!["deletionGracePeriodSeconds"]} generation={obj["metadata"]!["generation"]}";

    /// <summary>The events after a state of an object, up to its removal.</summary>
    private async Task<List<string>> EventsAsync(string collection, Answer since)
    {
        List<string> events = [];
        string path = $"{collection}?watch=1&timeoutSeconds=120&resourceVersion={since.Version}";
        await foreach (var (type, obj) in cluster.Server.WatchAsync(path))
        {
            events.Add($"{type} {Describe(obj)}");
            if (type == "DELETED") break;
        }

        return events;
    }

    private Task<Answer> CreatePodAsync(string name, string node) => SendAsync(201, "POST", Pods,
        $$"""{"metadata":{"name":"{{name}}"},"spec":{"nodeName":"{{node}}","containers":[{"name":"a","image":"b"}]} }""");

    /// <returns>The established definition.</returns>
    private async Task<Answer> DefineAsync(string group)
    {
        await SendAsync(201, "POST", Definitions, $$"""
            {"metadata":{"name":"ws.{{group}}"},"spec":{"group":"{{group}}","scope":"Cluster","names":{"plural":"ws","kind":"W"},
             "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object",
              "properties":{"size":{"type":"integer"},"day":{"type":"string","format":"date"} } } } }]} }
            """);
        await cluster.Server.WatchAsync($"{Definitions}?watch=1&timeoutSeconds=120&fieldSelector=metadata.name=ws.{group}")
            .FirstAsync(e => e.Object.ToJsonString().Contains("InitialNamesAccepted", StringComparison.Ordinal));
        return await SendAsync(200, "GET", $"{Definitions}/ws.{group}");
    }

    private async Task<Answer> SendAsync(int code, string method, string path, string? body = null, string type = "application/json")
    {
        Answer answer = await cluster.Server.SendAsync(new(method), path, body is null ? null : Encoding.UTF8.GetBytes(body), type);
        Assert.True(code == answer.Code, $"{method} {path} {body}: {answer.Code} {answer.Body["message"]}");
        return answer;
    }
}
