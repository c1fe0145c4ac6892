using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Objects that are four times as large as the largest real ones work like any other.</summary>
[Trait("Part", "long")]
public sealed class LargeObjectTests : IAsyncLifetime
{
    /// <summary>Four times the largest values that were found in the install files of well-known projects.</summary>
    private const int Levels = 4 * 58, RuleCharacters = 4 * 31_443, Values = 4 * 35_302;

    private const string Definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private const string Defined = $"{Definitions}/wells.example.com";
    private const string Wells = "/apis/example.com/v1/wells";
    private const string Protobuf = "application/vnd.kubernetes.protobuf";

    /// <summary>The levels of a definition above the schema of <c>spec</c>.</summary>
    private const int AboveSpec = 7;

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
    public async Task The_deepest_definition_and_its_objects_work()
    {
        Assert.InRange(JsonLimits.ObjectDepth, Levels, JsonLimits.ReaderDepth / 3);
        const int Lists = JsonLimits.ObjectDepth - AboveSpec - 3, Objects = (Lists / 2) - 1;
        const string Rule = "\"x-kubernetes-validations\":[{\"rule\":\"has(self.a)\"}]";
        string ofLists = Nested(Lists, """{"type":"array","items":""", """{"type":"string"}""", "}");
        string ofObjects = Nested(Objects, $$"""{"type":"object",{{Rule}},"properties":{"a":""", """{"type":"string"}""", "}}");
        JsonNode definition = Definition($$"""{"type":"object","properties":{"lists":{{ofLists}},"objects":{{ofObjects}} } }""");
        await DefineAsync(definition);
        await SendAsync(200, HttpMethod.Patch, $"{Defined}?fieldManager=a", definition, PatchMediaTypes.ApplyYaml);

        await LiveAsync($$"""{"lists":{{Nested(Lists, "[", "\"x\"", "]")}},"objects":{{Nested(Objects, "{\"a\":", "\"x\"", "}")}} }""");

        foreach (string document in (string[])["/openapi/v2", "/openapi/v3/apis/example.com/v1"])
            Assert.Contains(ofLists, await _server.ReadTextAsync(document), StringComparison.Ordinal);
        await SendAsync(200, HttpMethod.Put, Defined, await ReadAsync(Defined, Protobuf), Protobuf);
        await SendAsync(200, HttpMethod.Delete, Defined, Array.Empty<byte>());
    }

    [Fact]
    public async Task A_deep_object_without_a_schema_works_and_a_deeper_one_is_refused()
    {
        await DefineAsync(Definition("""{"x-kubernetes-preserve-unknown-fields":true}"""));

        await LiveAsync(Nested(Levels, "{\"a\":", "1", "}"));

        await SendAsync(400, HttpMethod.Post, Wells, Well(Nested(JsonLimits.ObjectDepth, "{\"a\":", "1", "}")));
    }

    [Fact]
    public async Task A_definition_can_have_many_values_and_many_rules()
    {
        Assert.InRange(RuleCharacters, 0, Math.Min(CelLimits.DefinitionLength, CelLimits.PolicyLength));
        Assert.InRange(Values, 0, Math.Min(ApiLimits.PodValues, ApiLimits.NodeWriteValues));
        string rule = $$"""{"rule":"self != '{{new string('x', 1000)}}'"}""";
        string rules = string.Join(',', Enumerable.Repeat(rule, (RuleCharacters / 1000) + 1));
        const string Field = """{"type":"integer","enum":[1,2,3,4,5,6,7]}""";
        string fields = string.Join(',', Enumerable.Range(0, Values / 10).Select(i => $"\"f{i}\":{Field}"));

        await SendAsync(201, HttpMethod.Post, $"{Definitions}?dryRun=All", Definition($$"""
            {"type":"object","properties":{"text":{"type":"string","maxLength":9,"x-kubernetes-validations":[{{rules}}]},{{fields}} } }
            """));
    }

    [Fact]
    public async Task An_object_can_have_many_values_that_fit_only_the_second_alternative()
    {
        await DefineAsync(Definition("""
            {"type":"array","items":{"x-kubernetes-int-or-string":true,"anyOf":[{"type":"integer"},{"type":"string"}]}}
            """));

        await SendAsync(201, HttpMethod.Post, Wells, Well($"[{string.Join(',', Enumerable.Repeat("\"1m\"", Values))}]"));
    }

    private async Task LiveAsync(string spec)
    {
        JsonNode well = Well(spec);
        string version = (await _server.GetAsync(Wells)).Version;
        await SendAsync(201, HttpMethod.Post, Wells, well);
        await SendAsync(200, HttpMethod.Patch, $"{Wells}/a?fieldManager=a", well, PatchMediaTypes.ApplyYaml);
        await SendAsync(200, HttpMethod.Patch, $"{Wells}/a", well, PatchMediaTypes.Merge);
        await SendAsync(200, HttpMethod.Put, $"{Wells}/a", await ReadAsync($"{Wells}/a", "application/yaml"), "application/yaml");

        Answer table = await _server.SendAsync(HttpMethod.Get, $"{Wells}?includeObject=Object",
            accept: "application/json;as=Table;g=meta.k8s.io;v=v1");
        JsonNode listed = table.Body["rows"]![0]!["object"]!;
        var (_, watched) = await _server.WatchAsync($"{Wells}?watch=true&resourceVersion={version}").FirstAsync();
        Assert.All([listed, watched], obj => Assert.True(JsonNode.DeepEquals(well["spec"], obj["spec"])));
        Assert.Equal(2, listed["metadata"]!["managedFields"]!.AsArray().Count);
        await SendAsync(200, HttpMethod.Delete, $"{Wells}/a", Array.Empty<byte>());
    }

    private async Task DefineAsync(JsonNode definition)
    {
        await SendAsync(201, HttpMethod.Post, Definitions, definition);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while ((await _server.GetAsync(Wells)).Code != 200) await Task.Delay(50, patience.Token);
    }

    private async Task<byte[]> ReadAsync(string path, string mediaType)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept", mediaType } } };
        using HttpResponseMessage response = await _server.Http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
    }

    private Task SendAsync(int code, HttpMethod method, string path, JsonNode body, string type = "application/json") =>
        SendAsync(code, method, path, System.Text.Encoding.UTF8.GetBytes(body.ToJsonString()), type);

    private async Task SendAsync(int code, HttpMethod method, string path, byte[] body, string type = "application/json")
    {
        Answer answer = await _server.SendAsync(method, path, body, type);
        Assert.True(answer.Code == code, $"{method} {path}: {answer.Code} {answer.Body["message"]}");
    }

    private static string Nested(int levels, string open, string inner, string close) =>
        string.Concat(Enumerable.Repeat(open, levels)) + inner + string.Concat(Enumerable.Repeat(close, levels));

    private static JsonNode Well(string spec) =>
        Parse($$"""{"apiVersion":"example.com/v1","kind":"Well","metadata":{"name":"a"},"spec":{{spec}} }""");

    private static JsonNode Definition(string spec) => Parse($$"""
        {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"wells.example.com"},
         "spec":{"group":"example.com","scope":"Cluster","names":{"plural":"wells","kind":"Well"},"versions":[
           {"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{{spec}} } } } }]} }
        """);

    private static JsonNode Parse(string json) => JsonNode.Parse(json, documentOptions: ApiJson.ReadingDocuments)!;
}
