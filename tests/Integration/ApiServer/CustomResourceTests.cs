using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>A kind is defined on one server and used on another.</summary>
[Trait("Part", "long")]
public sealed class CustomResourceTests : IAsyncLifetime
{
    private const string Definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private const string Definition = $"{Definitions}/crontabs.example.com";
    private const string Tabs = "/apis/example.com/v1/namespaces/default/crontabs";
    private const string Discovery = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

    private EtcdProcess _etcd = null!;
    private RunningApiServer _other = null!;
    private RunningApiServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        _other = await RunningApiServer.StartAsync(_etcd.Address);
        _server = await RunningApiServer.StartAsync(_etcd.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _other.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task AResourceIsServedByEveryServerFromItsDefinitionToTheEndOfIt()
    {
        Assert.Equal(404, (await _server.GetAsync(Tabs)).Code);
        await DefineAsync();

        string version = (await _server.GetAsync(Tabs)).Version;
        await CheckWritesAsync();
        await using IAsyncEnumerator<(string Type, JsonObject Object)> events =
            _server.WatchAsync($"{Tabs}?watch=true&resourceVersion={version}&timeoutSeconds=60").GetAsyncEnumerator();
        string[] seen = new string[6];
        for (int i = 0; i < seen.Length; i++)
        {
            Assert.True(await events.MoveNextAsync());
            seen[i] = events.Current.Type;
        }

        Assert.Equal(["ADDED", "MODIFIED", "MODIFIED", "MODIFIED", "MODIFIED", "DELETED"], seen);
        await CheckPublishedAsync(isThere: true);

        Answer left = await _server.SendAsync(HttpMethod.Post, Tabs, Tab("{}", "left"));
        Assert.Equal(201, left.Code);
        Assert.Equal(200, (await _other.SendAsync(HttpMethod.Delete, Definition)).Code);
        Assert.True(await events.MoveNextAsync());
        Assert.True(await events.MoveNextAsync());
        Assert.Equal(("DELETED", "left"), (events.Current.Type, (string)events.Current.Object["metadata"]!["name"]!));
        Assert.False(await events.MoveNextAsync());
        Assert.Equal(404, (await _server.GetAsync(Definition)).Code);
        Assert.Equal(404, (await _server.GetAsync(Tabs)).Code);
        await CheckPublishedAsync(isThere: false);

        await DefineAsync(); // makes the history readable again
        Assert.Equal(["left"], (await _server.GetAsync($"{Tabs}?resourceVersion={left.Version}&resourceVersionMatch=Exact")).Names);
        Assert.Empty(_server.Errors);
    }

    [Fact]
    public async Task StoredObjectsFollowANewSchemaAndAreServedInEachVersion()
    {
        await DefineAsync();
        Assert.Equal(201, (await _server.SendAsync(HttpMethod.Post, Tabs, Tab("""{"schedule":"@daily"}"""))).Code);

        JsonObject schema = JsonNode.Parse("""
            {"type":"object","properties":{"spec":{"type":"object","properties":{"replicas":{"type":"integer"},"zone":{"type":"string","default":"a"}}}}}
            """)!.AsObject();
        var versions = new JsonArray([.. ((string[])["v1", "v2"]).Select(name => new JsonObject
        {
            ["name"] = name,
            ["served"] = true,
            ["storage"] = name == "v2",
            ["schema"] = new JsonObject { ["openAPIV3Schema"] = schema.DeepClone() },
        })]);
        Answer changed = await _other.SendAsync(HttpMethod.Patch, Definition, new JsonObject { ["spec"] = new JsonObject { ["versions"] = versions } },
            "application/merge-patch+json");
        Assert.Equal((200, """["v1","v2"]"""), (changed.Code, changed.Body["status"]!["storedVersions"]!.ToJsonString()));

        // A new version is found at once.
        Answer second = await _server.GetAsync(Tabs.Replace("/v1/", "/v2/", StringComparison.Ordinal) + "/a");
        Assert.Equal(("example.com/v2", """{"replicas":1,"zone":"a"}"""),
            ((string)second.Body["apiVersion"]!, second.Body["spec"]!.ToJsonString()));
        Answer first = await _server.GetAsync($"{Tabs}/a");
        Assert.Equal(("example.com/v1", """{"replicas":1,"zone":"a"}"""),
            ((string)first.Body["apiVersion"]!, first.Body["spec"]!.ToJsonString()));

        // An update that changes nothing migrates the object to the new storage version, once.
        Answer migrated = await _other.SendAsync(HttpMethod.Put, $"{Tabs}/a", first.Body);
        Answer again = await _other.SendAsync(HttpMethod.Put, $"{Tabs}/a", migrated.Body);
        Assert.Equal((200, 200), (migrated.Code, again.Code));
        Assert.NotEqual((string?)first.Body["metadata"]!["resourceVersion"], (string?)migrated.Body["metadata"]!["resourceVersion"]);
        Assert.Equal((string?)migrated.Body["metadata"]!["resourceVersion"], (string?)again.Body["metadata"]!["resourceVersion"]);
    }

    /// <summary>Defines the kind on the other server and waits until it is established there.</summary>
    private async Task DefineAsync()
    {
        Assert.Equal(201, (await _other.SendAsync(HttpMethod.Post, Definitions, CronTabs())).Code);
        await foreach (var (_, definition) in _other.WatchAsync($"{Definitions}?watch=true&timeoutSeconds=60"))
        {
            if ((definition["status"]?["conditions"] as JsonArray)?.Any(c => (string)c!["type"]! == "Established" && (string)c["status"]! == "True") == true)
                return;
        }

        Assert.Fail("the definition was not established");
    }

    /// <summary>Makes six changes to an object, and two that are refused.</summary>
    private async Task CheckWritesAsync()
    {
        Answer created = await _server.SendAsync(HttpMethod.Post, Tabs,
            Tab("""{"schedule":"@daily","unknown":1,"steps":[{"name":"a","command":"x"}]}"""));
        Assert.Equal((201, 1, true),
            (created.Code, (int)created.Body["spec"]!["replicas"]!, created.Warning.Contains("unknown field", StringComparison.Ordinal)));
        Assert.Null(created.Body["spec"]!["unknown"]);

        Answer invalid = await _server.SendAsync(HttpMethod.Post, Tabs, Tab("""{"schedule":"@daily","replicas":"two"}""", "b"));
        Assert.Equal((422, "Invalid"), (invalid.Code, invalid.Reason));
        Answer strategic = await _server.SendAsync(HttpMethod.Patch, $"{Tabs}/a", new JsonObject(),
            "application/strategic-merge-patch+json");
        Assert.Equal(415, strategic.Code);

        Answer patched = await _server.SendAsync(HttpMethod.Patch, $"{Tabs}/a", Spec("""{"replicas":2}"""), "application/merge-patch+json");
        Assert.Equal((200, 2), (patched.Code, (int)patched.Body["spec"]!["replicas"]!));

        JsonObject config = Tab("""{"steps":[{"name":"b"},{"name":"a","retries":2}]}""");
        Answer applied = await _server.SendAsync(HttpMethod.Patch, $"{Tabs}/a?fieldManager=me", config, "application/apply-patch+yaml");
        Assert.Equal((200, """[{"name":"b"},{"name":"a","command":"x","retries":2}]"""),
            (applied.Code, applied.Body["spec"]!["steps"]!.ToJsonString()));

        Answer status = await _server.SendAsync(HttpMethod.Patch, $"{Tabs}/a/status",
            new JsonObject { ["status"] = new JsonObject { ["runs"] = 7 } }, "application/merge-patch+json");
        Assert.Equal((200, 7), (status.Code, (int)status.Body["status"]!["runs"]!));

        Answer scale = await _server.SendAsync(HttpMethod.Patch, $"{Tabs}/a/scale", Spec("""{"replicas":5}"""), "application/merge-patch+json");
        Assert.Equal((200, 5, 7), (scale.Code, (int)scale.Body["spec"]!["replicas"]!, (int)scale.Body["status"]!["replicas"]!));
        await CheckIdentityIsKeptAsync($"{Tabs}/a");
        await CheckIdentityIsKeptAsync($"{Tabs}/a/scale");

        Answer table = await _server.SendAsync(HttpMethod.Get, $"{Tabs}?fieldSelector=spec.schedule%3D@daily",
            accept: "application/json;as=Table;v=v1;g=meta.k8s.io");
        Assert.Equal("""["a","@daily",5]""", table.Body["rows"]![0]!["cells"]!.ToJsonString());

        Answer list = await _server.GetAsync("/apis/example.com/v1/crontabs");
        Assert.Equal(("CronTabList", 1), ((string)list.Body["kind"]!, list.Body["items"]!.AsArray().Count));
        Assert.Equal(200, (await _server.SendAsync(HttpMethod.Delete, $"{Tabs}/a")).Code);
        Assert.Equal(404, (await _server.GetAsync($"{Tabs}/a")).Code);
    }

    private async Task CheckIdentityIsKeptAsync(string path)
    {
        string[] patches =
            ["""{"kind":"X"}""", """{"apiVersion":"x/v1"}""", """{"metadata":{"name":"x"}}""", """{"metadata":{"namespace":"x"}}"""];
        foreach (JsonObject patch in patches.Select(text => JsonNode.Parse(text)!.AsObject()))
            Assert.Equal(patch.ContainsKey("metadata") ? 400 : 422,
                (await _server.SendAsync(HttpMethod.Patch, path, patch, "application/merge-patch+json")).Code);
    }

    private async Task CheckPublishedAsync(bool isThere)
    {
        Assert.Equal(isThere, (await _server.Http.GetStringAsync("/")).Contains("\"/apis/example.com/v1\"", StringComparison.Ordinal));
        Assert.Equal(isThere ? 200 : 404, (await _server.GetAsync("/apis/example.com/v1")).Code);
        Assert.Equal(isThere,
            (await _server.SendAsync(HttpMethod.Get, "/apis", accept: Discovery)).Body.ToJsonString().Contains("crontabs",
                StringComparison.Ordinal));
        Assert.Equal(isThere, (await _server.GetAsync("/openapi/v2")).Body["definitions"]!["com.example.v1.CronTab"] is not null);
        Answer v3 = await _server.GetAsync("/openapi/v3/apis/example.com/v1");
        Assert.Equal(isThere ? 200 : 404, v3.Code);
        if (isThere)
            Assert.Equal("map",
                (string)v3.Body["components"]!["schemas"]!["com.example.v1.CronTab"]!["properties"]!["spec"]!["properties"]!["steps"]!["x-kubernetes-list-type"]!);
    }

    private static JsonObject Spec(string spec) => new() { ["spec"] = JsonNode.Parse(spec) };

    private static JsonObject Tab(string spec, string name = "a") => new()
    {
        ["apiVersion"] = "example.com/v1",
        ["kind"] = "CronTab",
        ["metadata"] = new JsonObject { ["name"] = name },
        ["spec"] = JsonNode.Parse(spec),
    };

    private static JsonNode CronTabs() => JsonNode.Parse("""
        {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"crontabs.example.com"},
         "spec":{"group":"example.com","scope":"Namespaced","names":{"plural":"crontabs","kind":"CronTab"},"versions":[{
          "name":"v1","served":true,"storage":true,
          "subresources":{"status":{},"scale":{"specReplicasPath":".spec.replicas","statusReplicasPath":".status.runs"}},
          "selectableFields":[{"jsonPath":".spec.schedule"}],
          "additionalPrinterColumns":[{"name":"Schedule","type":"string","jsonPath":".spec.schedule"},{"name":"Replicas","type":"integer","jsonPath":".spec.replicas"}],
          "schema":{"openAPIV3Schema":{"type":"object","properties":{
            "spec":{"type":"object","properties":{
              "schedule":{"type":"string"},
              "replicas":{"type":"integer","default":1},
              "steps":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name"],"items":{
                "type":"object","required":["name"],"properties":{"name":{"type":"string"},"command":{"type":"string"},"retries":{"type":"integer"}}}}}},
            "status":{"type":"object","properties":{"runs":{"type":"integer"}}}}}}}]}}
        """)!;
}
