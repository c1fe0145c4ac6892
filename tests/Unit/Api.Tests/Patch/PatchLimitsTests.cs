using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats;

namespace MiniKube.Api.Tests.Patch;

public class PatchLimitsTests
{
    private static readonly SchemaNode Pods = SchemaRegistry.For<Pod>();

    [Fact]
    public void A_chain_copied_into_its_own_end_stops_at_the_depth_of_an_object()
    {
        var patch = new JsonArray();
        var end = "/a";
        for (var i = 0; i < 8; i++)
        {
            patch.Add(new JsonObject { ["op"] = "copy", ["from"] = "/a", ["path"] = end + "/a" });
            end += end;
        }

        Refused(422, "exceeds the max depth", """{"a":{}}""", patch.ToJsonString());
    }

    [Fact]
    public void A_strategic_patch_cannot_merge_one_element_again_and_again()
    {
        var pod = JsonNode.Parse("""{"spec":{"containers":[{"name":"a"}]}}""")!.AsObject();
        var patch = JsonNode.Parse($$$"""{"spec":{"containers":[{{{string.Join(',', Enumerable.Repeat("""{"name":"a"}""", 9))}}}]}}""");
        Assert.Equal("more than 8 elements of containers have the same name",
            Assert.Throws<PatchException>(() => StrategicMergePatch.Apply(pod, patch, Pods)).Message);
    }

    [Fact]
    public void Removals_from_a_large_object_are_limited()
    {
        var members = string.Join(',', Enumerable.Range(0, 20_000).Select(i => $"\"{i}\":0"));
        var removals = Enumerable.Range(19_000, 1000).Reverse().Select(i => $$"""{"op":"remove","path":"/{{i}}"}""");
        Refused(422, "removes too many members", $"{{{members}}}", $"[{string.Join(',', removals)}]");
    }

    [Fact]
    public void Moving_does_not_make_an_object_deeper_than_the_limit()
    {
        const int Levels = JsonLimits.ObjectDepth * 2 / 3;
        var chain = string.Concat(Enumerable.Repeat("{\"a\":", Levels)) + "{}" + new string('}', Levels);
        var into = string.Concat(Enumerable.Repeat("/a", Levels));
        Refused(422, "exceeds the max depth", $$"""{"x":{{chain}},"y":{{chain}}}""",
            $$"""[{"op":"move","from":"/x","path":"/y{{into}}/x"}]""");
    }

    [Theory]
    [InlineData("\"", 'x')]
    [InlineData("", '1')]
    public void Copies_add_up_to_a_limit(string quote, char content)
    {
        var operations = Enumerable.Range(0, 40).Select(i => $$"""{"op":"copy","from":"/a","path":"/b{{i}}"}""");
        Refused(422, "Unable to complete the copy, the accumulated size increase of copy is",
            $$"""{"a":{{quote}}{{new string(content, 100_000)}}{{quote}}}""", $"[{string.Join(',', operations)}]");
    }

    [Fact]
    public void A_longer_list_of_operations_is_refused() => Refused(
        413,
        $"The allowed maximum operations in a JSON patch is {ApiLimits.PatchOperations}",
        "{}",
        $"[{string.Join(',', Enumerable.Repeat("""{"op":"test","path":"","value":{}}""", ApiLimits.PatchOperations + 1))}]");

    [Theory]
    [InlineData(PatchMediaTypes.Merge, """{"spec":{"nodeName":"a","nodeName":"b"}}""")]
    [InlineData(PatchMediaTypes.StrategicMerge, """{"spec":{"nodeName":"a","nodeName":"b"}}""")]
    [InlineData(PatchMediaTypes.Json, """[{"op":"add","path":"/spec","path":"/spec","value":{"nodeName":"b"}}]""")]
    public void A_repeated_name_counts_by_its_last_value_and_is_told(string type, string patch)
    {
        var warnings = new List<string>();
        var patched = PatchBody.Parse(type, Encoding.UTF8.GetBytes(patch), FieldValidation.Warn, warnings.Add).Apply([], Pods);
        Assert.Equal("""{"spec":{"nodeName":"b"}}""", patched.ToJsonString());
        Assert.StartsWith("duplicate field \"", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Equal(422,
            Assert.Throws<StatusException>(() => PatchBody.Parse(type, Encoding.UTF8.GetBytes(patch), FieldValidation.Strict)).Code);
    }

    [Theory]
    [InlineData(PatchMediaTypes.Merge, """{"a":"\ud800"}""")]
    [InlineData(PatchMediaTypes.StrategicMerge, """{"\udc00":1}""")]
    [InlineData(PatchMediaTypes.Json, """[{"op":"\ud800"}]""")]
    public void A_string_that_is_not_unicode_is_refused(string type, string patch) =>
        Assert.Equal(400, Assert.Throws<StatusException>(() => PatchBody.Parse(type, Encoding.UTF8.GetBytes(patch))).Code);

    [Theory]
    [InlineData("""{"metadata":{"finalizers":[LIST]}}""")]
    [InlineData("""{"metadata":{"$deleteFromPrimitiveList/finalizers":[LIST]}}""")]
    [InlineData("""{"metadata":{"$setElementOrder/finalizers":[LIST],"finalizers":["x"]}}""")]
    public async Task Long_lists_merge_in_reasonable_time(string patch)
    {
        const int Many = 40_000;
        var document =
            new JsonObject
            {
                ["metadata"] =
                new JsonObject { ["finalizers"] = new JsonArray([.. Enumerable.Range(0, Many).Select(i => (JsonNode)$"a.b/{i}")]) }
            };
        var list = string.Join(',', Enumerable.Range(0, Many).Reverse().Select(i => $"\"a.b/{i}\""));
        var body = PatchBody.Parse(PatchMediaTypes.StrategicMerge,
            Encoding.UTF8.GetBytes(patch.Replace("LIST", list, StringComparison.Ordinal)));

        // Work that grows with the product of the lists would take minutes.
        await Task.Run(() => body.Apply(document, Pods)).WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task Many_elements_are_deleted_in_reasonable_time()
    {
        const int Many = 40_000;
        var document =
            new JsonObject
            {
                ["metadata"] =
                new JsonObject
                {
                    ["ownerReferences"] =
                    new JsonArray([.. Enumerable.Range(0, Many).Select(i => new JsonObject { ["uid"] = $"{i:D9}" })])
                }
            };
        var list = string.Join(',', Enumerable.Range(1, Many - 1).Select(i => $$"""{"$patch":"delete","uid":"{{i:D9}}"} """));
        var body = PatchBody.Parse(PatchMediaTypes.StrategicMerge,
            Encoding.UTF8.GetBytes($$"""{"metadata":{"ownerReferences":[{{list}}]} }"""));
        var patched = await Task.Run(() => body.Apply(document, Pods)).WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Single(patched["metadata"]!["ownerReferences"]!.AsArray());
    }

    private static void Refused(int code, string words, string document, string patch)
    {
        var error = Assert.Throws<StatusException>(
            () => PatchBody.Parse(PatchMediaTypes.Json, Encoding.UTF8.GetBytes(patch))
                .Apply(JsonNode.Parse(document, documentOptions: ApiJson.ReadingDocuments)!.AsObject(), Pods));
        Assert.Equal(code, error.Code);
        Assert.Contains(words, error.Message, StringComparison.Ordinal);
    }
}
