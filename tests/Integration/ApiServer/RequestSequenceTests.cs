using System.Net.WebSockets;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Sequences of requests, which the recorded answers do not cover. The expected results are those of kube-apiserver.</summary>
[Trait("Part", "long")]
public sealed class RequestSequenceTests : IAsyncLifetime
{
    private const string Merge = "application/merge-patch+json";
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Services = "/api/v1/namespaces/default/services";
    private const string Pods = "/api/v1/namespaces/default/pods";
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";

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
    public async Task A_Service_keeps_what_was_allocated_and_loses_its_load_balancer_with_its_type()
    {
        const string Web = Services + "/web";
        JsonObject created = await PostAsync(Services,
            """{"metadata":{"name":"web"},"spec":{"type":"LoadBalancer","ports":[{"name":"a","port":80}]}}""");

        JsonObject changed = await PatchAsync(Web, """{"spec":{"clusterIP":"","ports":[{"name":"a","port":81}]}}""");
        Assert.Equal(Allocated(created), Allocated(changed));

        await PatchAsync(Web + "/status", """{"status":{"loadBalancer":{"ingress":[{"ip":"x"}]}}}""", 422);
        const string Address = """{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}""";
        Assert.Equal("VIP", (string?)Ingress(await PatchAsync(Web + "/status", Address))![0]!["ipMode"]);
        Assert.Null(Ingress(await PatchAsync(Web, """{"spec":{"type":"NodePort"}}""")));
        await PatchAsync(Web + "/status", Address, 422);

        static (string?, int?) Allocated(JsonObject s) => ((string?)s["spec"]!["clusterIP"], (int?)s["spec"]!["ports"]![0]!["nodePort"]);
        static JsonNode? Ingress(JsonObject service) => service["status"]!["loadBalancer"]!["ingress"];
    }

    [Fact]
    public async Task A_watch_over_a_WebSocket_has_one_message_for_each_event()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await PostAsync(ConfigMaps, $$$"""{"metadata":{"name":"a"},"data":{"x":"{{{new string('x', 300_000)}}}"}}""");
        await _server.CreateConfigMapAsync("b");
        using var socket = new ClientWebSocket { Options = { HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact } };
        socket.Options.AddSubProtocol("base64.binary.k8s.io");

        await socket.ConnectAsync(new UriBuilder(_server.Http.BaseAddress!) { Scheme = "wss", Path = ConfigMaps, Query = "watch=1" }.Uri,
            _server.Http, patience.Token);
        await _server.CreateConfigMapAsync("c");

        foreach (string name in (string[])["a", "b", "c"]) Assert.Equal(name, (string?)(await ReceiveAsync())["object"]!["metadata"]!["name"]);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "", patience.Token);

        async Task<JsonNode> ReceiveAsync()
        {
            var (buffer, length) = (new byte[400_000], 0);
            for (bool isComplete = false; !isComplete;)
            {
                ValueWebSocketReceiveResult part = await socket.ReceiveAsync(buffer.AsMemory(length), patience.Token);
                (length, isComplete) = (length + part.Count, part.EndOfMessage);
            }
            return JsonNode.Parse(buffer.AsSpan(0, length))!;
        }
    }

    [Fact]
    public async Task A_watch_over_a_WebSocket_ends_although_the_client_does_not_confirm_that()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps + "?watch=1&timeoutSeconds=1")
        {
            Headers = { { "Connection", "Upgrade" }, { "Upgrade", "websocket" }, { "Sec-WebSocket-Key", "a2V5" } },
        };
        using HttpResponseMessage response = await _server.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(101, (int)response.StatusCode);

        Task read = (await response.Content.ReadAsStreamAsync()).CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(2));

        Assert.True(await Record.ExceptionAsync(() => read) is null or IOException);
    }

    [Fact]
    public async Task A_selected_name_authorizes_a_list_but_no_deletion()
    {
        await PostAsync(Rbac + "/roles",
            """{"metadata":{"name":"r"},"rules":[{"apiGroups":[""],"resources":["configmaps"],"resourceNames":["a"],"verbs":["*"]}]}""");
        foreach (string role in (string[])["r", "typo"])
            await PostAsync(Rbac + "/rolebindings", $$$"""
                {"metadata":{"name":"{{{role}}}"},"roleRef":{"kind":"Role","name":"{{{role}}}"},"subjects":[{"kind":"User","name":"bob"}]}
                """);
        await _server.GetAsync(Rbac + "/rolebindings"); // waits for the cache that the authorizer reads

        Assert.Contains("ConfigMapList", await AsBobAsync(HttpMethod.Get, "metadata.namespace=default,metadata.name=a"), StringComparison.Ordinal);
        Assert.EndsWith("RBAC: role.rbac.authorization.k8s.io \"typo\" not found",
            (string?)JsonNode.Parse(await AsBobAsync(HttpMethod.Delete, "metadata.name=a"))!["message"], StringComparison.Ordinal);

        async Task<string> AsBobAsync(HttpMethod method, string selector)
        {
            using var request = new HttpRequestMessage(method, $"{ConfigMaps}?fieldSelector={selector}");
            request.Headers.Add("Impersonate-User", "bob");
            using HttpResponseMessage response = await _server.Http.SendAsync(request);
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task An_object_that_is_being_deleted_is_named_as_the_reason_why_its_name_is_taken()
    {
        const string Kept = """{"metadata":{"name":"a","finalizers":["example.com/keep"]}}""";
        await PostAsync(ConfigMaps, Kept);
        await SendAsync(HttpMethod.Delete, ConfigMaps + "/a", """{"preconditions":{"uid":""}}""", 409);
        await SendAsync(HttpMethod.Delete, ConfigMaps + "/a", "{}", 200);
        await _server.GetAsync(ConfigMaps); // waits for the cache

        Assert.Equal("object is being deleted: configmaps \"a\" already exists", (string?)(await PostAsync(ConfigMaps, Kept, 409))["message"]);
    }

    [Fact]
    public async Task Subresources_of_a_pod_check_their_bodies()
    {
        await PostAsync("/api/v1/namespaces/default/serviceaccounts", """{"metadata":{"name":"default"}}""");
        await PostAsync(Pods, """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}""");

        await PatchAsync(Pods + "/p/resize", """{"spec":{"containers":[{"name":"typo","image":"i"}]}}""", 422);
        await PostAsync(Pods + "/p/binding", """{"metadata":{"name":"p","resourceVersion":"1"},"target":{"name":"n"}}""", 409);
        await PostAsync(Pods + "/p/eviction", """{"apiVersion":"policy/v1beta1","kind":"Eviction","metadata":{"name":"p"}}""");
    }

    [Fact]
    public async Task An_access_review_honours_the_requirements_of_a_field_selector()
    {
        JsonObject review = await PostAsync("/apis/authorization.k8s.io/v1/subjectaccessreviews", """
            {"spec":{"user":"system:node:n","groups":["system:nodes"],"resourceAttributes":{"verb":"list","resource":"pods",
             "fieldSelector":{"requirements":[{"key":"spec.nodeName","operator":"In","values":["n"]}]}}}}
            """);
        Assert.True((bool?)review["status"]!["allowed"]);
    }

    [Theory]
    [InlineData("application/json-patch+json", """[{"op":"add","path":"/metadata/labels"}]""")]
    [InlineData("application/strategic-merge-patch+json", """{"spec":{"template":{"spec":{"affinity":{"$patch":"delete"}}}}}""")]
    public async Task A_patch_that_removes_what_is_absent_changes_nothing(string type, string patch)
    {
        const string Deployments = "/apis/apps/v1/namespaces/default/deployments";
        JsonObject created = await PostAsync(Deployments, """
            {"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"a":"b"}},
             "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}
            """);
        Answer patched = await _server.SendAsync(HttpMethod.Patch, Deployments + "/d", JsonNode.Parse(patch), type);
        Assert.Equal((string?)created["metadata"]!["resourceVersion"], patched.Version);
    }

    [Fact]
    public async Task One_object_is_returned_and_not_watched()
    {
        await _server.CreateConfigMapAsync("a");
        Assert.Equal("ConfigMap", (string?)(await _server.GetAsync(ConfigMaps + "/a?watch=1&timeoutSeconds=1")).Body["kind"]);
    }

    [Theory]
    [InlineData("util.intstr.IntOrString", """[{"type":"integer"},{"type":"string"}]""")]
    [InlineData("api.resource.Quantity", """[{"type":"string"},{"type":"number"}]""")]
    public async Task OpenApi_v3_allows_numbers_where_the_server_does(string name, string types) => Assert.Equal(types,
        (await _server.GetAsync("/openapi/v3/api/v1")).Body["components"]!["schemas"]![$"io.k8s.apimachinery.pkg.{name}"]!["oneOf"]!.ToJsonString());

    private Task<JsonObject> PostAsync(string path, string body, int code = 201) => SendAsync(HttpMethod.Post, path, body, code);

    private Task<JsonObject> PatchAsync(string path, string body, int code = 200) => SendAsync(HttpMethod.Patch, path, body, code);

    private async Task<JsonObject> SendAsync(HttpMethod method, string path, string body, int code)
    {
        Answer answer = await _server.SendAsync(method, path, JsonNode.Parse(body), method == HttpMethod.Patch ? Merge : "application/json");
        Assert.True(answer.Code == code, answer.Body.ToJsonString());
        return answer.Body;
    }
}
