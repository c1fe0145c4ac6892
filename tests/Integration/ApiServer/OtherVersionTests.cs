using System.Text.Json.Nodes;
using Etcdserverpb;
using Google.Protobuf;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>A custom resource whose versions have different fields: <c>replicas</c> and <c>image</c> in v1, <c>size</c> in v2.</summary>
[Trait("Part", "long")]
public sealed class OtherVersionTests : IAsyncLifetime
{
    private const string Apply = "application/apply-patch+yaml", Merge = "application/merge-patch+json";
    private const string Admission = "/apis/admissionregistration.k8s.io/v1";
    private const string Definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private const string App = "/apis/example.com/v1/namespaces/default/apps/a";
    private const string AppV2 = "/apis/example.com/v2/namespaces/default/apps/a";
    private const string Spec = """{"replicas":1,"image":"i"}""";
    private const string OnlyInV1 = ""","image":{"type":"string"},"free":{"x-kubernetes-preserve-unknown-fields":true}""";
    private const string AbsentWebhook = """
        {"strategy":"Webhook","webhook":{"conversionReviewVersions":["v1"],"clientConfig":{"service":{"namespace":"a","name":"b"}}}}
        """;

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

    [Theory]
    [InlineData("atomic")]
    [InlineData("granular")]
    public async Task An_apply_to_the_scale_changes_nothing_but_the_replicas(string mapType)
    {
        await DefineAndCreateAsync(mapType);
        await SendAsync(HttpMethod.Patch, App, """
            {"metadata":{"managedFields":[{"manager":"forged","operation":"Apply","subresource":"scale","apiVersion":"example.com/v1",
             "fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:image":{}}}}]}}
            """, Merge);

        await SendAsync(HttpMethod.Patch, $"{App}/scale?fieldManager=forged&force=true", Scale(2), Apply);

        Assert.Equal((2, "i"), await ReadAsync());
    }

    [Fact]
    public async Task The_scale_conflicts_with_the_owner_of_the_replicas_in_another_version()
    {
        await DefineAndCreateAsync();

        Answer refused = await _server.SendAsync(HttpMethod.Patch, $"{AppV2}/scale?fieldManager=hpa", JsonNode.Parse(Scale(2)), Apply);

        Assert.Equal("Apply failed with 1 conflict: conflict with \"owner\": .spec.replicas", (string?)refused.Body["message"]);
    }

    [Fact]
    public async Task Nobody_owns_the_replicas_after_an_update_of_the_scale_to_zero()
    {
        const string Owned = $$"""{"apiVersion":"example.com/v1","kind":"App","metadata":{"name":"a"},"spec":{{Spec}}}""";
        await DefineAndCreateAsync();

        await SendAsync(HttpMethod.Patch, $"{App}/scale", Scale(0), Merge);
        await SendAsync(HttpMethod.Patch, $"{App}?fieldManager=owner", Owned, Apply);
        Assert.Equal((1, "i"), await ReadAsync());

        await SendAsync(HttpMethod.Patch, $"{App}/scale", Scale(2), Merge);
        Assert.Equal(409, (await _server.SendAsync(HttpMethod.Patch, $"{App}?fieldManager=owner", JsonNode.Parse(Owned), Apply)).Code);

        await SendAsync(HttpMethod.Patch, $"{App}?fieldManager=owner", """{"spec":{"replicas":0}}""", Merge);
        Assert.Equal(409, (await _server.SendAsync(HttpMethod.Patch, $"{App}/scale?fieldManager=s", JsonNode.Parse(Scale(0)), Apply)).Code);
    }

    [Fact]
    public async Task Fields_that_the_storage_version_lacks_are_dropped_unless_the_stored_object_has_them()
    {
        await DefineAndCreateAsync(onlyInV2: ""","zone":{"type":"string","default":"a"}""");
        Assert.Equal("{}", (await _server.GetAsync(AppV2)).Body["spec"]!.ToJsonString());

        Answer created = await SendAsync(HttpMethod.Post, AppV2[..^2],
            """{"apiVersion":"example.com/v2","kind":"App","metadata":{"name":"b"},"spec":{"size":2}}""");
        Answer patched = await SendAsync(HttpMethod.Patch, AppV2, """{"spec":{"size":2}}""", Merge);
        Assert.Equal(("{}", "{}"), (created.Body["spec"]!.ToJsonString(), patched.Body["spec"]!.ToJsonString()));

        JsonNode app = (await _server.GetAsync(App)).Body;
        app["spec"] = JsonNode.Parse("""{"size":3,"zone":"b"}""");
        await StoreAsync(app);
        Assert.Equal(app["spec"]!.ToJsonString(), (await _server.GetAsync(AppV2)).Body["spec"]!.ToJsonString());
        Assert.Equal(3, (int?)(await _server.GetAsync(AppV2[..^2])).Body["items"]![0]!["spec"]!["size"]);
        Answer labelled = await SendAsync(HttpMethod.Patch, AppV2, """{"metadata":{"labels":{"a":"b"}}}""", Merge);
        Assert.Equal(app["spec"]!.ToJsonString(), labelled.Body["spec"]!.ToJsonString());
    }

    [Fact]
    public async Task A_policy_for_another_version_keeps_the_fields_that_it_does_not_know()
    {
        await DefineAndCreateAsync();
        await LabelByPolicyAsync("v2");

        Answer patched = await SendAsync(HttpMethod.Patch, App, """{"metadata":{"annotations":{"a":"b"}}}""", Merge);

        Assert.Equal("policy", (string?)patched.Body["metadata"]!["labels"]?["by"]);
        Assert.Equal((1, "i"), await ReadAsync());
    }

    [Theory]
    [InlineData("Ignore", 200)]
    [InlineData("Fail", 403)]
    public async Task A_parameter_that_cannot_be_converted_is_subject_to_the_failure_policy(string failurePolicy, int code)
    {
        await DefineAndCreateAsync(conversion: AbsentWebhook);
        await LabelByPolicyAsync("v1",
            $$""" "failurePolicy":"{{failurePolicy}}","paramKind":{"apiVersion":"example.com/v2","kind":"App"}, """,
            """ ,"paramRef":{"name":"a","parameterNotFoundAction":"Deny"} """);

        Answer patched = await _server.SendAsync(HttpMethod.Patch, App, JsonNode.Parse("""{"spec":{"image":"j"}}"""), Merge);

        Assert.Equal(code, patched.Code);
    }

    [Fact]
    public async Task Metadata_can_be_read_listed_and_watched_without_the_webhook()
    {
        const string Apps = "/apis/example.com/v2/apps";
        const string Metadata = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";
        const string MetadataList = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
        await DefineAndCreateAsync(conversion: AbsentWebhook);

        Answer list = await _server.SendAsync(HttpMethod.Get, $"{Apps}?skipConversion=true", accept: MetadataList);
        JsonObject watched = (await _server.WatchAsync($"{Apps}?skipConversion=true&watch=true", Metadata).FirstAsync()).Object;

        Assert.Equal("a", (string?)list.Body["items"]?[0]!["metadata"]!["name"]);
        Assert.Equal("a", (string?)watched["metadata"]!["name"]);
        Assert.Equal(500, (await _server.SendAsync(HttpMethod.Get, Apps, accept: MetadataList)).Code);
        Assert.Equal(500, (await _server.GetAsync($"{Apps}?skipConversion=true")).Code);

        string one = App.Replace("/v1/", "/v2/", StringComparison.Ordinal);
        Assert.Equal(200, (await _server.SendAsync(HttpMethod.Get, $"{one}?skipConversion=true", accept: Metadata)).Code);
        Assert.Equal(500, (await _server.SendAsync(HttpMethod.Get, one, accept: Metadata)).Code);
        Assert.Equal(500, (await _server.GetAsync($"{one}?skipConversion=true")).Code);
    }

    [Fact]
    public async Task A_malformed_update_is_refused_without_the_webhook()
    {
        await DefineAndCreateAsync(conversion: AbsentWebhook);
        var app = JsonNode.Parse("""{"apiVersion":"example.com/v2","kind":"App","metadata":{"name":"a","labels":1}}""");

        Assert.Equal(400, (await _server.SendAsync(HttpMethod.Put, AppV2, app, "application/json")).Code);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task An_object_that_a_webhook_has_taken_beyond_the_limits_can_be_replaced(bool isWide, bool isMutated)
    {
        await DefineAndCreateAsync(conversion: AbsentWebhook);
        if (isMutated) await LabelByPolicyAsync("v1");
        JsonNode app = (await _server.GetAsync(App)).Body;
        app["spec"]!["free"] = JsonNode.Parse(isWide
            ? $"[{string.Join(',', Enumerable.Repeat(0, 200_000))}]"
            : new string('[', JsonLimits.ObjectDepth - 1) + new string(']', JsonLimits.ObjectDepth - 1), default, ApiJson.ReadingDocuments);
        await StoreAsync(app);

        app = (await _server.GetAsync(App)).Body;
        if (isWide) app["spec"]!.AsObject().Remove("image");
        else app["metadata"]!["finalizers"] = new JsonArray("a.example.com/b");

        Assert.NotNull((await SendAsync(HttpMethod.Put, App, app.ToJsonString())).Body["spec"]!["free"]);
    }

    private static string Scale(int replicas) =>
        $$$"""{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"a"},"spec":{"replicas":{{{replicas}}}}}""";

    private async Task StoreAsync(JsonNode app)
    {
        app["metadata"]!.AsObject().Remove("resourceVersion");
        await new KV.KVClient(_etcd.Channel).PutAsync(new PutRequest
        {
            Key = ByteString.CopyFromUtf8("/registry/example.com/apps/default/a"),
            Value = ByteString.CopyFromUtf8(app.ToJsonString()),
        });
    }

    private async Task<(int? Replicas, string? Image)> ReadAsync()
    {
        JsonNode spec = (await _server.GetAsync(App)).Body["spec"]!;
        return ((int?)spec["replicas"], (string?)spec["image"]);
    }

    private async Task LabelByPolicyAsync(string version, string policy = "", string binding = "")
    {
        await SendAsync(HttpMethod.Post, $"{Admission}/mutatingadmissionpolicies", $$$"""
            {"metadata":{"name":"p"},"spec":{ {{{policy}}} "reinvocationPolicy":"Never",
             "matchConstraints":{"resourceRules":[
              {"apiGroups":["example.com"],"apiVersions":["{{{version}}}"],"operations":["UPDATE"],"resources":["apps"]}]},
             "mutations":[{"patchType":"ApplyConfiguration",
              "applyConfiguration":{"expression":"Object{metadata: Object.metadata{labels: {'by': 'policy'} } }"}}]}}
            """);
        await SendAsync(HttpMethod.Post, $"{Admission}/mutatingadmissionpolicybindings",
            $$$"""{"metadata":{"name":"b"},"spec":{"policyName":"p" {{{binding}}} }}""");
        await _server.GetAsync($"{Admission}/mutatingadmissionpolicybindings"); // waits for the cache that admission reads
    }

    private async Task DefineAndCreateAsync(string mapType = "granular", string conversion = "null", string onlyInV2 = "")
    {
        await SendAsync(HttpMethod.Post, Definitions, $$$"""
            {"metadata":{"name":"apps.example.com"},"spec":{"group":"example.com","scope":"Namespaced",
             "names":{"plural":"apps","kind":"App"},"conversion":{{{conversion}}},
             "versions":[{{{Version("v1", "replicas", OnlyInV1)}}},{{{Version("v2", "size", onlyInV2)}}}]}}
            """);
        await foreach (var (_, definition) in _server.WatchAsync($"{Definitions}?watch=true&timeoutSeconds=60"))
        {
            if (definition["status"]?["conditions"] is JsonArray conditions
                && conditions.Any(c => (string?)c!["type"] == "Established" && (string?)c["status"] == "True"))
                break;
        }
        await SendAsync(HttpMethod.Patch, $"{App}?fieldManager=owner",
            $$$"""{"apiVersion":"example.com/v1","kind":"App","metadata":{"name":"a"},"spec":{{{Spec}}}}""", Apply);

        string Version(string name, string replicas, string others) => $$$"""
            {"name":"{{{name}}}","served":true,"storage":{{{(name == "v1" ? "true" : "false")}}},
             "subresources":{"scale":{"specReplicasPath":".spec.{{{replicas}}}","statusReplicasPath":".status.replicas"}},
             "schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object","x-kubernetes-map-type":"{{{mapType}}}",
              "properties":{"{{{replicas}}}":{"type":"integer"} {{{others}}} } } } } } }
            """;
    }

    private async Task<Answer> SendAsync(HttpMethod method, string path, string body, string type = "application/json")
    {
        Answer answer = await _server.SendAsync(method, path, JsonNode.Parse(body, default, ApiJson.ReadingDocuments), type);
        Assert.True(answer.Code is 200 or 201, answer.Body.ToJsonString());
        return answer;
    }
}
