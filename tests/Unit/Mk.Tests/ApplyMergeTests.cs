using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Mk.Tests;

/// <summary>Which fields apply removes, and which it keeps. The cases are: last manifest, new manifest, live object, result.</summary>
[Collection(ApiCommandTests.Collection)]
public sealed class ApplyMergeTests : ApiCommandTests
{
    private const string Tcp = "{name: tcp, port: 53}", Udp = "{name: udp, port: 53, protocol: UDP}";
    private const string LiveTcp = "{name: tcp, port: 53, protocol: TCP, nodePort: 30053}";

    [Theory]
    [InlineData(Tcp, $"{Tcp}, {Udp}", LiveTcp, $"{LiveTcp}, {Udp}")]
    [InlineData($"{Tcp}, {Udp}", $"{Udp}, {Tcp}", $"{LiveTcp}, {Udp}", $"{Udp}, {LiveTcp}")]
    [InlineData($"{Tcp}, {Udp}", Udp, $"{LiveTcp}, {Udp}", Udp)]
    [InlineData(Tcp, Tcp, $"{Udp}, {LiveTcp}", $"{Udp}, {LiveTcp}")]
    public void Ports_with_one_number_are_told_apart_by_their_protocol(string original, string modified, string current, string result) =>
        AssertApplied<Service>("spec: {ports: [?]}", original, modified, current, result);

    [Theory]
    [InlineData("A B C B", "A B C", "A B C B", "A B C")]
    [InlineData("A B", "A B B", "X A B", "X A B B")]
    [InlineData("B B", "", "B X B", "X")]
    public void Repeated_variables_are_counted(string original, string modified, string current, string result)
    {
        static string Variables(string names) =>
            string.Join(',', names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => $"{{name: {name}}}"));
        AssertApplied<Pod>("spec: {containers: [{name: c, env: [?]}]}", Variables(original), Variables(modified), Variables(current),
            Variables(result));
    }

    [Theory]
    [InlineData("", "paused: null", "paused: true, replicas: 1", "replicas: 1")]
    [InlineData("", "strategy: {type: Recreate}", "strategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}", "strategy: {type: Recreate}")]
    [InlineData("strategy: {type: Recreate}", "strategy: {}", "strategy: {type: Recreate, rollingUpdate: {}}",
        "strategy: {rollingUpdate: {}}")]
    public void Nulls_and_unions_remove_what_others_have_set(string original, string modified, string current, string result) =>
        AssertApplied<Deployment>("spec: {?}", original, modified, current, result);

    [Theory]
    [InlineData("{}", "{a: null}", "{a: 1}", """{"a":null}""")]
    [InlineData("{a: null}", "{a: null}", "{a: 1}", "{}")]
    [InlineData("{a: {b: 1}}", "{a: {}, c: {}}", "{a: {b: 1, x: 1}}", """{"a":{"b":null},"c":{}}""")]
    [InlineData("{}", "{a: [1]}", "{a: [1, 2], b: 1}", """{"a":[1]}""")]
    public void A_custom_resource_gets_the_merge_patch_of_kubectl(string original, string modified, string current, string patch) =>
        Assert.Equal(patch, SortedJson.Write(ThreeWayPatch.Between(Parse(original), Parse(modified), Parse(current), null)));

    [Fact]
    public void A_replaced_list_fits_only_the_version_that_it_was_made_from()
    {
        var patch = ThreeWayPatch.Between(null, Parse($"spec: {{ports: [{Tcp}, {Udp}]}}"),
            Parse($"metadata: {{resourceVersion: '7'}}\nspec: {{ports: [{Tcp}]}}"), SchemaRegistry.For<Service>());

        Assert.Equal("7", (string?)patch["metadata"]!["resourceVersion"]);
    }

    [Fact]
    public async Task Server_side_apply_takes_over_the_fields_of_client_side_apply()
    {
        const string Head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: default, resourceVersion: '1'}\n";
        var schema = SchemaRegistry.For<ConfigMap>();
        FieldWrite By(string manager) => new() { Schema = schema, Manager = manager, ApiVersion = "v1", Now = DateTimeOffset.UnixEpoch };
        var live = LastApplied.Annotate(Parse(Head + "data: {old: x}"), "default");
        live["data"]!["others"] = "x";
        live["metadata"]!["managedFields"] = Parse($$$$"""
            list:
            - {manager: editor, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:others": {} } } }
            - {manager: kubectl-client-side-apply, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {
                "f:data": {"f:old": {} }, "f:metadata": {"f:annotations": {"f:{{{{LastApplied.Annotation}}}}": {} } } } }
            """)["list"]!.DeepClone();
        ServeConfigMaps(http =>
        {
            var body = JsonNode.Parse(Changes()[^1].Body)!;
            live = body is JsonArray ? JsonPatch.Apply(live, body)
                : FieldManager.Apply(live, body.AsObject(), By(http.Request.Query["fieldManager"]!), force: false);
            return FakeApi.JsonAsync(http, live.ToJsonString());
        });
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, Head + "data: {new: 😀}");

        var applied = await RunAsync("apply", "--server-side", "-f", file);
        File.Delete(file);

        Assert.Equal((0, "configmap/a serverside-applied\n", ""), applied);
        Assert.Contains("😀", Changes()[0].Body, StringComparison.Ordinal);
        Assert.Equal("""{"new":"😀","others":"x"}""", SortedJson.Write(live["data"]));
        Assert.DoesNotContain("kubectl-client-side-apply", live.ToJsonString(), StringComparison.Ordinal);
        Assert.NotNull(LastApplied.Of(live));
    }

    private static void AssertApplied<T>(string frame, string original, string modified, string current, string result)
        where T : class
    {
        JsonObject Framed(string text) => Parse(frame.Replace("?", text, StringComparison.Ordinal));
        var schema = SchemaRegistry.For<T>();
        var patch = ThreeWayPatch.Between(Framed(original), Framed(modified), Framed(current), schema);
        Assert.Equal(SortedJson.Write(Framed(result)), SortedJson.Write(StrategicMergePatch.Apply(Framed(current), patch, schema)));
    }

    private static JsonObject Parse(string yaml) => YamlDocuments.Parse(yaml)[0].AsObject();
}
