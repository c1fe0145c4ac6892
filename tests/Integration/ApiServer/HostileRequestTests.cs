using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Formats;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>
/// Requests that a malicious client can send. Each of them once crashed or blocked a server, or was reported as an internal error.
/// </summary>
[Trait("Part", "long")]
public sealed class HostileRequestTests : IAsyncLifetime
{
    private const string Reviews = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    private const string Pods = "/api/v1/namespaces/default/pods";

    private EtcdProcess _etcd = null!;
    private RunningApiServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        _server = await RunningApiServer.StartAsync(_etcd.Address, o => o with { MaxRequestsInFlight = 40, MaxMutatingRequestsInFlight = 4 });
        await _server.SendAsync(HttpMethod.Post, "/api/v1/namespaces/default/serviceaccounts",
            new JsonObject { ["metadata"] = new JsonObject { ["name"] = "default" } });
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task HostileBodiesAreTheClientsFault()
    {
        await _server.CreateConfigMapAsync("a");
        string maps = "/api/v1/namespaces/default/configmaps";
        (int Code, HttpMethod Method, string Path, string Type, string Body)[] requests =
        [
            (400, HttpMethod.Post, Reviews, "application/yaml", "<<: &a {<<: *a}"),
            (400, HttpMethod.Post, Reviews, "application/yaml", new string('[', 40_000)),
            (400, HttpMethod.Post, Reviews, "application/json", new string('[', 40_000)),
            (400, HttpMethod.Post, Pods, "application/json", PodWithFields(JsonLimits.ObjectDepth - 3)),
            (422, HttpMethod.Patch, $"{maps}/a", "application/json-patch+json", Doubling()),
            (413, HttpMethod.Post, maps, "application/json",
                $$"""{"metadata":{"name":"b","finalizers":[{{string.Join(',', Enumerable.Range(0, 100_000).Select(i => $"\"example.com/{i:D10}\""))}}] } }"""),
            (413, HttpMethod.Post, Pods, "application/json",
                $$"""{"metadata":{"name":"p"},"spec":{"containers":[{{string.Join(',', Enumerable.Range(0, 50_000).Select(i => $"{{\"name\":\"c{i}\",\"image\":\"b\"}}"))}}] } }"""),
            (400, HttpMethod.Patch, $"{maps}/a", "application/merge-patch+json", "{\"data\":{\"a\":\"\\ud800\"}}"),
            (200, HttpMethod.Patch, $"{maps}/a", "application/merge-patch+json", """{"data":{"a":"1","a":"2"}}"""),
        ];
        foreach (var request in requests)
        {
            Answer answer = await _server.SendAsync(request.Method, request.Path, Encoding.UTF8.GetBytes(request.Body), request.Type);
            Assert.True(request.Code == answer.Code,
                $"{request.Code} {request.Body[..Math.Min(80, request.Body.Length)]}: {answer.Code} {answer.Body["message"]}");
        }
    }

    [Fact]
    public async Task NamesThatAClientMakesUpLeaveNothingInTheMetrics()
    {
        string name = new('x', 5000);
        foreach (string path in (string[])[$"/apis/{name}/v1/pods", $"/api/{name}/pods", $"/api/v1/{name}",
            $"/api/v1/namespaces/default/pods/a/{name}"])
            Assert.Equal(404, (await _server.GetAsync(path)).Code);
        Assert.DoesNotContain(name, await _server.ReadTextAsync("/metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheProxyOfANodeLearnsOnlyHowPodsAreReached()
    {
        const string Secretive = """
            {"metadata":{"name":"p","labels":{"app":"web"},"annotations":{"note":"hunter2"}},"spec":{"nodeName":"n","containers":[
              {"name":"a","image":"hunter2","args":["hunter2"],"env":[{"name":"A","value":"hunter2"}],"ports":[{"name":"http","containerPort":80}]}]}}
            """;
        Assert.Equal(201, (await _server.SendAsync(HttpMethod.Post, Pods, JsonNode.Parse(Secretive))).Code);
        _server.Impersonate("system:kube-proxy");

        JsonObject list = (await _server.GetAsync($"{Pods}?projection=network")).Body;
        JsonObject watched = (await _server.WatchAsync($"{Pods}?projection=network&watch=true").FirstAsync()).Object;
        JsonObject table = (await _server.SendAsync(HttpMethod.Get, $"{Pods}?projection=network&includeObject=Object",
            accept: "application/json;as=Table;v=v1;g=meta.k8s.io")).Body;

        Assert.All([list.ToJsonString(), watched.ToJsonString(), table.ToJsonString()], text =>
        {
            Assert.Contains("\"app\":\"web\"", text, StringComparison.Ordinal);
            Assert.Contains("\"containerPort\":80", text, StringComparison.Ordinal);
            Assert.DoesNotContain("hunter2", text, StringComparison.Ordinal);
        });
        foreach ((int code, string path) in (IEnumerable<(int, string)>)[(403, ""), (403, "?watch=true"), (403, "/p"), (400, "?projection=all"),
            (400, "?projection=network&fieldSelector=spec.serviceAccountName=a"), (400, "/p?projection=network"),
            (200, "?projection=network&fieldSelector=spec.nodeName=n"), (400, "/p/log?projection=network&watch=true")])
            Assert.Equal((path, code), (path, (await _server.GetAsync(Pods + path)).Code));
    }

    [Fact]
    public async Task AGracePeriodMayBeLongerThanTheCalendar()
    {
        Answer created = await _server.SendAsync(HttpMethod.Post, Pods, Encoding.UTF8.GetBytes(PodWithFields(1)), "application/json");
        Assert.Equal(201, created.Code);

        Answer deleted = await _server.SendAsync(HttpMethod.Delete, $"{Pods}/p",
            JsonNode.Parse("""{"gracePeriodSeconds":1000000000000}"""));

        Assert.Equal(200, deleted.Code);
        Assert.NotNull(deleted.Body["metadata"]!["deletionTimestamp"]);
    }

    [Fact]
    public async Task AnswersThatAreNeverReadCountToo()
    {
        using var http =
            new HttpClient(
                new SocketsHttpHandler
                {
                    SslOptions =
                    new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = (_, _, _, _) => true },
                    EnableMultipleHttp2Connections = true,
                })
            {
                DefaultRequestVersion = HttpVersion.Version20,
                DefaultRequestHeaders = { Authorization = new("Bearer", RunningApiServer.UserToken) },
            };
        string address = $"https://127.0.0.1:{_server.Port}/openapi/v2";
        var unread = new List<HttpResponseMessage>(); // keeps the garbage collector from closing them
        HttpResponseMessage last;
        while ((last = await http.GetAsync(address, HttpCompletionOption.ResponseHeadersRead)).StatusCode == HttpStatusCode.OK)
        {
            unread.Add(last);
            Assert.InRange(unread.Count, 1, 100);
        }

        Assert.Equal(HttpStatusCode.TooManyRequests, last.StatusCode);
        Assert.Equal(200, (await _server.GetAsync("/openapi/v2")).Code);
        unread.ForEach(r => r.Dispose());
    }

    [Fact]
    public async Task RequestsThatAreNeverFinishedTakeNobodysPlace()
    {
        var held = new List<SslStream>();
        for (int i = 0; i < 12; i++)
        {
            held.Add(await ConnectAsync(_server));
            await held[i].WriteAsync(Request(contentLength: 100, "{"));
        }

        await using SslStream honest = await ConnectAsync(_server);
        await honest.WriteAsync(Request(2, "{}"));
        using var answer = new StreamReader(honest);
        string? status = await answer.ReadLineAsync();

        Assert.NotNull(status);
        Assert.DoesNotContain("429", status, StringComparison.Ordinal);
        foreach (SslStream stream in held) await stream.DisposeAsync();
    }

    [Fact]
    public async Task AClientThatLeavesIsNoErrorOfTheServer()
    {
        RunningApiServer server = await RunningApiServer.StartAsync(_etcd.Address);
        for (int i = 0; i < 20; i++)
        {
            SslStream stream = await ConnectAsync(server);
            await stream.WriteAsync(Request(contentLength: 100, "{"));
            await stream.DisposeAsync();
        }

        Assert.Equal(200, (await server.GetAsync("/api/v1/namespaces/default")).Code);
        await server.DisposeAsync();
        Assert.Empty(server.Errors);
    }

    [Fact]
    public async Task AnObjectAtTheLimitCanBeListedWatchedAndPrintedInEveryForm()
    {
        Answer created = await _server.SendAsync(HttpMethod.Post, Pods, Encoding.UTF8.GetBytes(PodWithFields(JsonLimits.ObjectDepth - 4)),
            "application/json");
        Assert.True(created.Code == 201, created.Body.ToJsonString());

        foreach (string accept in new[]
        {
            "application/json", "application/yaml", "application/json;as=Table;v=v1;g=meta.k8s.io",
            "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io",
        })
            Assert.Equal(200, (await _server.SendAsync(HttpMethod.Get, $"{Pods}?includeObject=Object&pretty=1", accept: accept)).Code);
        await foreach ((string type, JsonObject obj) in _server.WatchAsync($"{Pods}?watch=true&timeoutSeconds=10"))
        {
            Assert.Equal(("ADDED", "p"), (type, (string)obj["metadata"]!["name"]!));
            break;
        }
    }

    /// <summary>A pod on a node, whose managedFields contain a field at this depth.</summary>
    private static string PodWithFields(int levels)
    {
        string fields = string.Concat(Enumerable.Repeat("{\"f:a\":", levels - 1)) + "{}" + new string('}', levels - 1);
        return $$"""
            {"metadata":{"name":"p","managedFields":[{"manager":"m","operation":"Update","apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{{fields}} }]},
             "spec":{"nodeName":"n","containers":[{"name":"a","image":"b"}]} }
            """;
    }

    /// <summary>A nested object that is copied into its innermost level eight times.</summary>
    private static string Doubling()
    {
        var patch = new JsonArray(new JsonObject { ["op"] = "add", ["path"] = "/a", ["value"] = new JsonObject() });
        for (string end = "/a"; patch.Count < 9; end += end)
            patch.Add(new JsonObject { ["op"] = "copy", ["from"] = "/a", ["path"] = end + "/a" });
        return patch.ToJsonString();
    }

    private static byte[] Request(int contentLength, string body) => Encoding.ASCII.GetBytes(
        $"POST {Reviews} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {RunningApiServer.UserToken}\r\nContent-Type: application/json\r\nContent-Length: {contentLength}\r\n\r\n{body}");

    private static async Task<SslStream> ConnectAsync(RunningApiServer server)
    {
        var client = new TcpClient { LingerState = new LingerOption(true, 0) }; // resets the connection when closed
        await client.ConnectAsync(IPAddress.Loopback, server.Port);
        var stream = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, _, _, _) => true);
        await stream.AuthenticateAsClientAsync("127.0.0.1");
        return stream;
    }
}
