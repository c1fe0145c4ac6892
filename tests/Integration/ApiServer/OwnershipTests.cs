using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Who owns which field after a write has passed through the whole server.</summary>
[Trait("Part", "long")]
public sealed class OwnershipTests
{
    private const string Apply = "application/apply-patch+yaml";
    private const string Namespace = "/api/v1/namespaces/default";
    private const string Deployment = "/apis/apps/v1/namespaces/default/deployments/web";

    [Fact]
    public async Task APodThatIsStoredWithZeroValuesCanBeChanged()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        await server.SendAsync(HttpMethod.Post, $"{Namespace}/serviceaccounts", JsonNode.Parse("""{"metadata":{"name":"default"}}"""));
        JsonObject pod = (await server.SendAsync(HttpMethod.Post, $"{Namespace}/pods",
            JsonNode.Parse("""{"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}"""))).Body;
        pod["spec"]!["hostNetwork"] = false;
        (await Etcdctl.RunAsync([$"--endpoints={etcd.Address}", "put", "/registry/pods/default/p", pod.ToJsonString()])).Require();

        Answer labelled = await server.SendAsync(HttpMethod.Patch, $"{Namespace}/pods/p",
            JsonNode.Parse("""{"metadata":{"labels":{"a":"b"}}}"""), "application/merge-patch+json");

        Assert.Equal((200, (long?)pod["metadata"]!["generation"]), (labelled.Code, (long?)labelled.Body["metadata"]!["generation"]));
    }

    [Fact]
    public async Task APodKeepsTheFieldOfADisabledFeatureOnlyIfItIsStoredWithIt()
    {
        const string Group = """{"spec":{"schedulingGroup":{"podGroupName":"g"}}}""", Merge = "application/merge-patch+json";
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        await server.SendAsync(HttpMethod.Post, $"{Namespace}/serviceaccounts", JsonNode.Parse("""{"metadata":{"name":"default"}}"""));
        await server.SendAsync(HttpMethod.Post, $"{Namespace}/pods", JsonNode.Parse("""
            {"metadata":{"name":"p"},"spec":{"schedulingGroup":{"podGroupName":"g"},"containers":[{"name":"c","image":"i"}]}}
            """));
        JsonObject pod = (await server.SendAsync(HttpMethod.Patch, $"{Namespace}/pods/p", JsonNode.Parse(Group), Merge)).Body;
        Assert.Equal((1, null), ((int?)pod["metadata"]!["generation"], pod["spec"]!["schedulingGroup"]));

        pod["spec"]!["schedulingGroup"] = new JsonObject { ["podGroupName"] = "g" };
        (await Etcdctl.RunAsync([$"--endpoints={etcd.Address}", "put", "/registry/pods/default/p", pod.ToJsonString()])).Require();
        Answer read = await server.GetAsync($"{Namespace}/pods/p");
        Answer labelled = await server.SendAsync(HttpMethod.Patch, $"{Namespace}/pods/p",
            JsonNode.Parse("""{"metadata":{"labels":{"a":"b"}}}"""), Merge);

        Assert.All([read, labelled], answer => Assert.Equal("g", (string?)answer.Body["spec"]!["schedulingGroup"]?["podGroupName"]));
    }

    [Fact]
    public async Task OwnersAreLimitedToTenUpdatersAndNeverMakeAnObjectTooLarge()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        const string Path = $"{Namespace}/configmaps/a";
        await server.CreateConfigMapAsync("a");
        for (int i = 10; i < 30; i++)
            await server.SendAsync(HttpMethod.Patch, $"{Path}?fieldManager=m{i}", Data([$"k{i}"]), "application/merge-patch+json");
        JsonArray owners = (await server.GetAsync(Path)).Body["metadata"]!["managedFields"]!.AsArray();
        Assert.Equal((10, 1), (owners.Count, owners.Count(e => (string?)e!["manager"] == "ancient-changes")));

        JsonObject large = Data(Enumerable.Range(0, 9900).Select(i => $"{i}".PadRight(75, 'x')));
        Assert.Equal(413, (await server.SendAsync(HttpMethod.Patch, $"{Path}?fieldManager=m", large, Apply)).Code);
        Answer patched = await server.SendAsync(HttpMethod.Patch, Path, large, "application/merge-patch+json");
        Assert.Equal((200, null), (patched.Code, patched.Body["metadata"]!["managedFields"]));

        static JsonObject Data(IEnumerable<string> keys) => new()
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ConfigMap",
            ["data"] = new JsonObject(keys.Select(key => KeyValuePair.Create(key, (JsonNode?)"v"))),
        };
    }

    [Fact]
    public async Task AnApplyToTheScaleConflictsWithOtherManagersOfTheReplicas()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        await server.SendAsync(HttpMethod.Patch, $"{Deployment}?fieldManager=one", JsonNode.Parse("""
            {"apiVersion":"apps/v1","kind":"Deployment",
             "metadata":{"name":"web","annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{}"}},
             "spec":{"replicas":2,"selector":{"matchLabels":{"a":"b"}},
              "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}
            """), Apply);

        Answer refused = await ScaleAsync("""{"replicas":0}""");
        Assert.Equal((409, "Apply failed with 1 conflict: conflict with \"one\": .spec.replicas"),
            (refused.Code, (string?)refused.Body["message"]));
        await ExpectAsync("""{"replicas":2}""", 2, "kubectl,one");
        await ExpectAsync("""{"replicas":0}""", 0, "kubectl", "&force=true");
        await ExpectAsync("{}", 0, "");

        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Deployment}/scale");
        request.Headers.TryAddWithoutValidation("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io");
        using HttpResponseMessage table = await server.Http.SendAsync(request);
        Assert.Contains("\"cells\":[\"web\",0,0,", await table.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        Task<Answer> ScaleAsync(string spec, string query = "") => server.SendAsync(HttpMethod.Patch,
            $"{Deployment}/scale?fieldManager=kubectl{query}",
            JsonNode.Parse($$"""{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"web"},"spec":{{spec}}}"""), Apply);

        async Task ExpectAsync(string spec, int replicas, string owners, string query = "")
        {
            Assert.Equal(200, (await ScaleAsync(spec, query)).Code);
            JsonObject web = (await server.GetAsync(Deployment)).Body;
            var managers = web["metadata"]!["managedFields"]!.AsArray().Where(m => m!["fieldsV1"]!["f:spec"]?["f:replicas"] is not null);
            Assert.Equal(replicas, (int?)web["spec"]!["replicas"]);
            Assert.Equal(owners, string.Join(',', managers.Select(m => $"{m!["manager"]}").Order(StringComparer.Ordinal)));
            Assert.Equal("{}", (string?)web["metadata"]!["annotations"]!.AsObject().Single().Value);
        }
    }

    [Fact]
    public async Task TheManagersOfAScaleCountTowardTheSizeLimitOfItsNamespace()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        const string Small = "/api/v1/namespaces/small/replicationcontrollers";
        await server.SendAsync(HttpMethod.Post, "/api/v1/namespaces",
            JsonNode.Parse("""{"metadata":{"name":"small","annotations":{"mk.dev/max-object-size":"16Ki"}}}"""));
        await server.SendAsync(HttpMethod.Post, Small, JsonNode.Parse("""
            {"metadata":{"name":"r"},"spec":{"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}
            """));
        var scale = JsonNode.Parse("""{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"r"},"spec":{"replicas":1}}""");

        var (code, managers) = (200, 0);
        while (code == 200 && managers++ < 200)
            code = (await server.SendAsync(HttpMethod.Patch, $"{Small}/r/scale?fieldManager={managers:D120}", scale, Apply)).Code;

        Assert.Equal(413, code);
    }

    [Fact]
    public async Task AWriterOwnsWhatItHasSentAndNotWhatTheServerHasAdded()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);

        await SendAsync(HttpMethod.Post, $"{Namespace}/services?fieldManager=one",
            """{"metadata":{"name":"s"},"spec":{"ports":[{"port":80}]}}""");
        await SendAsync(HttpMethod.Patch, $"{Namespace}/services/s?fieldManager=two",
            """{"apiVersion":"v1","kind":"Service","metadata":{"name":"s"},"spec":{"ipFamilyPolicy":"PreferDualStack"}}""", Apply);

        const string Web = """
            {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"paused":false,
             "selector":{"matchLabels":{"a":"b"}},
             "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i","env":[]}]}}}}
            """;
        Answer applied = await SendAsync(HttpMethod.Patch, $"{Deployment}?fieldManager=one", Web, Apply);
        Assert.Null(applied.Body["spec"]!["paused"]);
        applied.Body["metadata"]!["managedFields"]![0]!["time"] = "2020-01-01T00:00:00Z";
        Answer aged = await SendAsync(HttpMethod.Put, Deployment, applied.Body.ToJsonString());
        Assert.Equal(aged.Version, (await SendAsync(HttpMethod.Patch, $"{Deployment}?fieldManager=one", Web, Apply)).Version);

        await SendAsync(HttpMethod.Patch, $"{Deployment}/scale?fieldManager=hpa", """{"spec":{"replicas":2}}""",
            "application/merge-patch+json");
        JsonNode? scaler = (await server.GetAsync(Deployment)).Body["metadata"]!["managedFields"]![1];
        Assert.Equal(("hpa", "scale"), ((string?)scaler!["manager"], (string?)scaler["subresource"]));

        Answer nameless = await server.SendAsync(HttpMethod.Put, Deployment, JsonNode.Parse("""{"unknown":1}"""));
        Assert.Equal(400, nameless.Code);
        Assert.Contains("unknown field", nameless.Warning, StringComparison.Ordinal);

        async Task<Answer> SendAsync(HttpMethod method, string path, string body, string type = "application/json")
        {
            Answer answer = await server.SendAsync(method, path, JsonNode.Parse(body), type);
            Assert.True(answer.Code is 200 or 201, answer.Body.ToJsonString());
            return answer;
        }
    }
}
