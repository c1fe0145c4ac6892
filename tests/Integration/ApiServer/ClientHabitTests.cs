using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Unusual requests that kube-apiserver accepts, and that tools and the tests of operators rely on.</summary>
[Trait("Part", "long")]
public sealed class ClientHabitTests : IAsyncLifetime
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private const string Things = "/apis/example.com/v1/namespaces/default/things";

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
    public async Task OwnersCanBeResetButNotThroughASubresource()
    {
        const string Path = "/api/v1/namespaces/a";
        await PostAsync("/api/v1/namespaces", """{"apiVersion":"/v1","metadata":{"name":"a","labels":{"a":"b"}}}""");

        Assert.NotNull((await PatchAsync($"{Path}/status", """{"metadata":{"managedFields":[{}]}}""")).Body["metadata"]!["managedFields"]);
        Answer reset = await PatchAsync(Path, """{"metadata":{"managedFields":[]}}""");
        Assert.Equal((200, null), (reset.Code, reset.Body["metadata"]!["managedFields"]));
    }

    [Fact]
    public async Task AFieldThatIsAppliedAsNullIsOwned()
    {
        const string Role = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles/a";
        string version = (await ApplyAsync()).Version;
        Assert.Equal(version, (await ApplyAsync()).Version);
        await PatchAsync(Role, """{"metadata":{"labels":{"a":"b"}},"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["get"]}]}""");

        Assert.Equal(409, (await ApplyAsync()).Code);
        JsonObject forced = (await ApplyAsync("&force=true")).Body;
        Assert.Equal((null, "b"), (forced["rules"], (string?)forced["metadata"]!["labels"]!["a"]));

        Task<Answer> ApplyAsync(string query = "") =>
            _server.SendAsync(HttpMethod.Patch, $"{Role}?fieldManager=helm{query}", JsonNode.Parse("""
            {"apiVersion":"rbac.authorization.k8s.io/v1","kind":"Role","metadata":{"name":"a","labels":null,"uid":null},"rules":null}
            """), "application/apply-patch+yaml");
    }

    [Fact]
    public async Task APatchForAReplacedObjectIsInvalid()
    {
        await _server.CreateConfigMapAsync("a");

        Answer refused = await PatchAsync($"{ConfigMaps}/a", """{"metadata":{"uid":"old"}}""");

        Assert.Equal((422, "metadata.uid"), (refused.Code, (string?)refused.Body["details"]!["causes"]![0]!["field"]));
    }

    [Fact]
    public async Task ABoundPodHasTheZoneOfItsNode()
    {
        const string Pods = "/api/v1/namespaces/default/pods";
        await PostAsync("/api/v1/namespaces/default/serviceaccounts", """{"metadata":{"name":"default"}}""");
        await PostAsync("/api/v1/nodes", """
            {"metadata":{"name":"n","labels":{"topology.kubernetes.io/zone":"a","topology.kubernetes.io/region":"b","other":"c"}}}
            """);
        await _server.GetAsync("/api/v1/nodes/n"); // the cache has it from here on
        await PostAsync(Pods, """
            {"metadata":{"name":"p","labels":{"topology.kubernetes.io/region":"own"}},"spec":{"containers":[{"name":"c","image":"i"}]}}
            """);

        await PostAsync($"{Pods}/p/binding", """{"metadata":{"name":"p"},"target":{"name":"n"}}""");

        Assert.Equal(["a", "own"],
            (await _server.GetAsync($"{Pods}/p")).Body["metadata"]!["labels"]!.AsObject().Select(label => (string?)label.Value).Order());
    }

    [Fact]
    public async Task EndpointsThatAUserHasWrittenGoWithTheirService()
    {
        const string Namespace = "/api/v1/namespaces/default";
        await PostAsync($"{Namespace}/services", """{"metadata":{"name":"a"},"spec":{"ports":[{"port":80}]}}""");
        Assert.Equal(201, (await PostAsync($"{Namespace}/endpoints", """{"metadata":{"name":"a"}}""")).Code);

        await _server.SendAsync(HttpMethod.Delete, $"{Namespace}/services/a");

        Assert.Equal(404, (await _server.GetAsync($"{Namespace}/endpoints/a")).Code);
    }

    [Fact]
    public async Task AnExportedObjectPassesADryRun()
    {
        const string Exported = """{"metadata":{"name":"a","resourceVersion":"5"}}""";

        Assert.Equal(201, (await PostAsync($"{ConfigMaps}?dryRun=All", Exported)).Code);
        Assert.Equal(500, (await PostAsync(ConfigMaps, Exported)).Code);
    }

    [Fact]
    public async Task AnUpdateCannotChangeTheTimestamps()
    {
        await PostAsync(ConfigMaps, """{"metadata":{"name":"a","finalizers":["example.com/keep"]}}""");
        await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/a");
        Answer stored = await _server.GetAsync($"{ConfigMaps}/a");

        Answer patched = await PatchAsync($"{ConfigMaps}/a", """
            {"metadata":{"creationTimestamp":"2020-01-01T00:00:00Z","deletionTimestamp":"2020-01-01T00:00:00Z"}}
            """);

        Assert.Equal((200, stored.Version), (patched.Code, patched.Version));
    }

    [Fact]
    public async Task AnExportedObjectCanBeCreatedByAnApply()
    {
        Answer applied = await _server.SendAsync(HttpMethod.Patch, $"{ConfigMaps}/a?fieldManager=m", JsonNode.Parse("""
            {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","resourceVersion":"5"}}
            """), "application/apply-patch+yaml");

        Assert.Equal(201, applied.Code);
    }

    [Fact]
    public async Task AnEmptyDryRunDoesNotWrite() =>
        Assert.Equal(422, (await PostAsync($"{ConfigMaps}?dryRun=", """{"metadata":{"name":"a"}}""")).Code);

    [Fact]
    public async Task PreconditionsOfADeletionCanBeInTheQuery()
    {
        Answer created = await PostAsync(ConfigMaps, """{"metadata":{"name":"a"}}""");

        Assert.Equal(409, await DeleteAsync("uid=other"));
        Assert.Equal(409, await DeleteAsync("resourceVersion=1"));
        Assert.Equal(200, await DeleteAsync($"uid={created.Body["metadata"]!["uid"]}&resourceVersion={created.Version}"));

        async Task<int> DeleteAsync(string query) => (await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/a?{query}")).Code;
    }

    [Fact]
    public async Task AWebhookCanRunOnTheLoopbackAddress()
    {
        using var webhook = new TcpListener(IPAddress.Loopback, 0);
        webhook.Start();
        await PostAsync("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", $$"""
            {"metadata":{"name":"w"},"webhooks":[{"name":"a.example.com","sideEffects":"None","admissionReviewVersions":["v1"],
             "timeoutSeconds":1,"clientConfig":{"url":"https://{{webhook.LocalEndpoint}}/"},
             "rules":[{"apiGroups":[""],"apiVersions":["v1"],"resources":["configmaps"],"operations":["CREATE"]}]}]}
            """);

        await UntilNotAsync(201, () => PostAsync($"{ConfigMaps}?dryRun=All", """{"metadata":{"name":"a"}}"""));

        Assert.True(webhook.Pending());
    }

    [Fact]
    public async Task AKeyedListThatBreaksANewRuleCanBeReordered()
    {
        await DefineAsync();
        await PostAsync(Things, """{"apiVersion":"example.com/v1","kind":"Thing","metadata":{"name":"a"},"list":[{"k":"a"},{"k":"b"}]}""");
        await _server.SendAsync(HttpMethod.Patch, $"{Definitions}/things.example.com", JsonNode.Parse("""
            [{"op":"add","path":"/spec/versions/0/schema/openAPIV3Schema/properties/list/maxItems","value":1}]
            """), "application/json-patch+json");

        await UntilNotAsync(200, () => PatchAsync($"{Things}/a?dryRun=All", """{"list":[{"k":"a"},{"k":"c"}]}"""));

        Assert.Equal(200, (await PatchAsync($"{Things}/a", """{"list":[{"k":"b"},{"k":"a"}]}""")).Code);
    }

    [Fact]
    public async Task AProtobufBodyMustBeOfTheRightKind()
    {
        byte[] secret = "k8s\0\n\f\n\u0002v1\u0012\u0006Secret\u0012\u0005\n\u0003\n\u0001a"u8.ToArray();

        Answer answer = await _server.SendAsync(HttpMethod.Post, ConfigMaps, secret, "application/vnd.kubernetes.protobuf");

        Assert.Contains("Secret in version \"v1\" cannot be handled as a ConfigMap", (string?)answer.Body["message"],
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task DiscoveryIsAvailableAsYamlAndOpenApiNamesSelectableFields()
    {
        await DefineAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/apis/example.com/v1");
        request.Headers.Accept.ParseAdd("application/yaml");
        using HttpResponseMessage response = await _server.Http.SendAsync(request);

        Assert.Contains("kind: APIResourceList\n", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Contains("""
            "x-kubernetes-selectable-fields":[{"fieldPath":"color"}]
            """, await _server.ReadTextAsync("/openapi/v3/apis/example.com/v1"), StringComparison.Ordinal);
    }

    private async Task DefineAsync()
    {
        Assert.Equal(201, (await PostAsync(Definitions, """
            {"metadata":{"name":"things.example.com"},"spec":{"group":"example.com","scope":"Namespaced",
             "names":{"plural":"things","kind":"Thing"},"versions":[{"name":"v1","served":true,"storage":true,
             "selectableFields":[{"jsonPath":".color"}],"schema":{"openAPIV3Schema":{"type":"object","properties":{"color":{"type":"string"},
             "list":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k"],
                     "items":{"type":"object","required":["k"],"properties":{"k":{"type":"string"}}}}}}}}]}}
            """)).Code);
        await UntilNotAsync(404, () => _server.GetAsync(Things));
    }

    /// <summary>Waits for a change to reach the server's caches.</summary>
    private static async Task UntilNotAsync(int code, Func<Task<Answer>> send)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while ((await send()).Code == code)
            await Task.Delay(20, patience.Token);
    }

    private Task<Answer> PostAsync(string path, string json) => _server.SendAsync(HttpMethod.Post, path, JsonNode.Parse(json));

    private Task<Answer> PatchAsync(string path, string json) =>
        _server.SendAsync(HttpMethod.Patch, path, JsonNode.Parse(json), "application/merge-patch+json");
}
