using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Api.Tests.Schema;

public class HostileBodyTests
{
    private static readonly SchemaNode Pods = SchemaRegistry.For<Pod>();

    public static TheoryData<string, string> HostileYaml => new()
    {
        { "<<: &a {<<: *a}", "anchor 'a' value contains itself" },
        { "&a {<<: *a}", "anchor 'a' value contains itself" },
        { "a: &a [*a]", "anchor 'a' value contains itself" },
        { "a: *b", "unknown anchor 'b' referenced" },
        { "a: {<<: 5}", "map merge requires map or sequence of maps as the value" },
        { new string('[', 40_000), "exceeded max depth" },
        { string.Concat(Enumerable.Repeat("{a: ", 40_000)), "exceeded max depth" },
        { string.Concat(Enumerable.Repeat("- ", 40_000)), "exceeded max depth" },
        { "a0: &a0 []\n" + string.Concat(Enumerable.Range(1, 99).Select(
            i => $"a{i}: &a{i} {new string('[', 50)}*a{i - 1}{new string(']', 50)}\n")), "exceeded max depth" },
        { $"a: &a {new string('x', 100_000)}\nb: [{string.Join(',', Enumerable.Repeat("*a", 5_000))}]", "excessive aliasing" },
        { "a0: &a0 x\n"
            + string.Concat(Enumerable.Range(1, 30).Select(i => $"a{i}: &a{i} [*a{i - 1}, *a{i - 1}, *a{i - 1}, *a{i - 1}]\n")),
            "excessive aliasing" },
        { "a: &a {k: xxxxxxxxxxxxxxxxxxxxxxxxxxxxx}\nb: [" + string.Join(',', Enumerable.Repeat("{<<: *a}", 200_000)) + "]",
            "excessive aliasing" },
        { $"%TAG !a! !{new string('a', 1000)}\n---\n- !a!x 1\n", "%TAG is too long" },
    };

    [Theory]
    [MemberData(nameof(HostileYaml))]
    public void Yaml_that_would_grow_without_end_is_refused(string text, string words)
    {
        var error = Assert.Throws<DecodeException>(() => YamlDocuments.ToJson(Encoding.UTF8.GetBytes(text)));
        Assert.StartsWith("error converting YAML to JSON: yaml: ", error.Message, StringComparison.Ordinal);
        Assert.Contains(words, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: &x {b: 1, c: 2}\nd: {<<: *x, c: 3}", """{"a":{"b":1,"c":2},"d":{"b":1,"c":3}}""")]
    [InlineData("d: {<<: [{a: 1}, {a: 2, b: 3}]}", """{"d":{"a":1,"b":3}}""")]
    [InlineData("a: &x [1, &y two]\nb: *x\nc: *y\nd: &x 4\ne: *x", """{"a":[1,"two"],"b":[1,"two"],"c":"two","d":4,"e":4}""")]
    [InlineData("", "null")]
    [InlineData("---\na: é\n---\nb: 2", """{"a":"é"}""")]
    public void Anchors_aliases_and_merge_keys_become_what_they_stand_for(string text, string json) =>
        Assert.Equal(json, Encoding.UTF8.GetString(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(text))));

    [Theory]
    [InlineData("[!!binary aGk=, !!binary \"aG k=\"]", """["hi","hi"]""")]
    [InlineData("[_1, 1_, -_1, -0, 0644]", """["_1",1,-1,0,420]""")]
    [InlineData("[0xFFFFFFFFFFFFFFFF, -0xFFFFFFFFFFFFFFFF]", """[18446744073709551615,"-0xFFFFFFFFFFFFFFFF"]""")]
    public void Scalars_are_read_as_in_Kubernetes(string text, string json) =>
        Assert.Equal(json, Encoding.UTF8.GetString(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(text))));

    [Fact]
    public void One_depth_holds_for_every_way_in()
    {
        var deepest = Annotated(Nested(JsonLimits.ObjectDepth - 1));
        var deeper = Annotated(Nested(JsonLimits.ObjectDepth));
        Assert.NotNull(BodyDecoder.Decode(Encoding.UTF8.GetBytes(deepest), isYaml: false, Pods, FieldValidation.Ignore));
        Assert.NotNull(BodyDecoder.Decode(Encoding.UTF8.GetBytes(deepest), isYaml: true, Pods, FieldValidation.Ignore));
        foreach (var isYaml in (bool[])[false, true])
        {
            var error = Assert.Throws<StatusException>(
                () => BodyDecoder.Decode(Encoding.UTF8.GetBytes(deeper), isYaml, Pods, FieldValidation.Ignore));
            Assert.Equal(400, error.Code);
            Assert.Contains("exceeded max depth", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void What_is_accepted_can_be_read_in_every_envelope()
    {
        var fields = Nested(JsonLimits.ObjectDepth - 4);
        var body = $$"""{"metadata":{"managedFields":[{"fieldsV1":{{fields}} }] } }""";
        var pod = BodyDecoder.Decode(Encoding.UTF8.GetBytes(body), isYaml: false, Pods, FieldValidation.Strict).ToJsonString();
        using var row = JsonDocument.Parse($$"""{"type":"ADDED","object":{"kind":"Table","rows":[{"object":{{pod}} }] } }""",
            ApiJson.ReadingDocuments);
        Assert.Contains(fields, row.RootElement.GetRawText(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\"metadata\":{\"name\":\"\\ud800\"}}")]
    [InlineData("{\"metadata\":{\"labels\":{\"\\udc00\":\"x\"}}}")]
    [InlineData("{\"kind\":\"\\ud800\"}")]
    [InlineData("{\"\\ud800\":1}")]
    [InlineData("{\"metadata\":{\"managedFields\":[{\"fieldsV1\":{\"f:a\":\"\\ud800\"}}]}}")]
    public void A_string_that_is_not_unicode_is_refused(string body)
    {
        Assert.Equal(400,
            Assert.Throws<StatusException>(
                () => BodyDecoder.Decode(Encoding.UTF8.GetBytes(body), isYaml: false, Pods, FieldValidation.Warn)).Code);
        var broken =
            Encoding.Latin1.GetBytes(
                body.Replace("\\ud800", "\u00ff", StringComparison.Ordinal).Replace("\\udc00", "\u00c0", StringComparison.Ordinal));
        Assert.Equal(400, Assert.Throws<StatusException>(() => BodyDecoder.Decode(broken, isYaml: false, Pods, FieldValidation.Warn)).Code);
        Assert.Equal(400, Assert.Throws<StatusException>(() => BodyDecoder.Decode(broken, isYaml: true, Pods, FieldValidation.Warn)).Code);
    }

    [Fact]
    public void A_name_repeated_in_free_form_content_is_told_and_the_last_value_counts()
    {
        var body = """{"metadata":{"managedFields":[{"fieldsV1":{"f:a":{},"f:a":{"f:b":{}}}}]}}"""u8.ToArray();
        var warnings = new List<string>();
        var pod = BodyDecoder.Decode(body, isYaml: false, Pods, FieldValidation.Warn, warnings.Add);
        Assert.Equal("""{"f:a":{"f:b":{}}}""", pod["metadata"]!["managedFields"]![0]!["fieldsV1"]!.ToJsonString());
        Assert.Contains("duplicate field", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Throws<StatusException>(() => BodyDecoder.Decode(body, isYaml: false, Pods, FieldValidation.Strict));
    }

    [Theory]
    [InlineData("""{"spec":{"containers":[""", "{},", "{}]}}")]
    [InlineData("""{"spec":{"securityContext":{"supplementalGroups":[""", "0,", "0]}}}")]
    [InlineData("""{"metadata":{"managedFields":[{"fieldsV1":{"f:a":[""", "[],", "[]]}}]}}")]
    [InlineData("""{"metadata":{"finalizers":[""", "null,", "null]}}")]
    public void A_body_has_a_bounded_number_of_values(string head, string value, string tail)
    {
        var body = Encoding.UTF8.GetBytes(head + string.Concat(Enumerable.Repeat(value, JsonLimits.ObjectValues)) + tail);
        var error = Assert.Throws<StatusException>(() => BodyDecoder.Decode(body, isYaml: false, Pods, FieldValidation.Ignore));
        Assert.Equal(400, error.Code);
        Assert.Contains($"more than {JsonLimits.ObjectValues} values", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_many_complaints_the_first_are_told()
    {
        var errors = Enumerable.Range(0, 100_000).Select(i => FieldError.Required(FieldPath.Of("a").Index(i))).ToList();
        var status = ApiErrors.Invalid(new("", "Pod"), "p", errors).Status;
        Assert.Equal(ApiLimits.FieldErrors, status.Details!.Causes!.Count);
        Assert.EndsWith($"and {errors.Count - ApiLimits.FieldErrors} more errors", status.Message, StringComparison.Ordinal);
    }

    private static string Annotated(string value) => $$"""{"unknown":{{value}}}""";

    private static string Nested(int levels) =>
        string.Concat(Enumerable.Repeat("{\"f:a\":", levels - 1)) + "{}" + new string('}', levels - 1);
}
