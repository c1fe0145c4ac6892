using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Api.Tests.Schema;

/// <summary>Small schemas and small objects that together take much time or memory.</summary>
public sealed class HostileSchemaTests
{
    public static TheoryData<string, string> Elements => new()
    {
        { "{\"type\":\"object\",\"properties\":{" + Repeat(2000, i => $"\"a{i}\":" + "{\"type\":\"string\"}") + "}}", "{}" },
        { "{\"type\":\"string\",\"enum\":[" + Repeat(100_000, i => $"\"{i}\"") + "]}", "\"99999\"" },
        { "{\"type\":\"string\",\"enum\":[" + Repeat(10_000, i => $"\"{i}\"") + "]}", "\"x\"" },
        { "{\"type\":\"string\",\"allOf\":[" + Repeat(2000, _ => "{\"maxLength\":9}") + "]}", "\"x\"" },
        { "{\"type\":\"string\",\"anyOf\":[" + Repeat(2000, _ => "{\"maxLength\":0}") + "]}", "\"x\"" },
        { "{\"type\":\"string\",\"pattern\":\"[ab]*a[ab]{900}c\"}", $"\"{new string('a', 100)}\"" },
        { "{\"type\":\"integer\",\"allOf\":[" + Repeat(100, _ => "{\"maximum\":9}") + "]}", "1" },
        { "{\"type\":\"string\",\"allOf\":[" + Repeat(50, _ => "{\"format\":\"byte\"}") + "]}", $"\"{new string('a', 100)}\"" },
    };

    [Fact]
    public void Patterns_with_many_states_are_paid_for()
    {
        var text = new string(new Random(1).GetItems<char>("ab", 10_000));
        var schema = SchemaOf("{\"allOf\":[" + Repeat(50, i => $"{{\"pattern\":\"^[ab]*a[ab]{{200}}c|{i}\"}}") + "]}");
        Assert.Contains(SchemaValidator.Validate(ListOf(1, $"\"{text}\""), schema), e => e.Type == FieldErrorType.Forbidden);
    }

    [Fact]
    public void A_stored_pattern_that_is_not_valid_accepts_nothing() => Assert.Contains("pattern is invalid",
        Assert.Single(SchemaValidator.Validate(ListOf(1, "\"a\""), SchemaOf("""{"type":"string","pattern":"("}"""))).Detail,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("10.0.0.1", 0)]
    [InlineData("::1", 0)]
    [InlineData("neither", 2)]
    public void The_formats_of_alternatives_are_checked(string text, int errors) => Assert.Equal(errors, SchemaValidator.Validate(
        ListOf(1, $"\"{text}\""), SchemaOf("""{"type":"string","anyOf":[{"format":"ipv4"},{"format":"ipv6"}]}""")).Count);

    [Theory]
    [InlineData("""{"type":"object","additionalProperties":{"type":"integer"},"required":["a"]}""", """{"a":1}""", """{"b":1}""")]
    [InlineData("""{"type":"object","additionalProperties":true,"properties":{"a":{"enum":[1]}}}""", """{"b":2}""", """{"a":2}""")]
    [InlineData("""{"x-kubernetes-preserve-unknown-fields":true,"additionalProperties":{"enum":[1]}}""", "[2]", """{"a":2}""")]
    [InlineData("""{"type":"object","x-kubernetes-embedded-resource":true,"properties":{"kind":{"enum":["A"]}}}""",
        """{"apiVersion":"v1","kind":"A"}""", """{"apiVersion":"v1","kind":"B"}""")]
    [InlineData("""{"type":"object","x-kubernetes-embedded-resource":true,"properties":{"metadata":{"required":["name"]}}}""",
        """{"apiVersion":"v1","kind":"A"}""", """{"apiVersion":"v1","kind":"A","metadata":{}}""")]
    [InlineData("""{"type":"array","x-kubernetes-list-type":"set"}""", """[{"a":1},{"b":1}]""", """[{"a":1,"b":2},{"b":2,"a":1}]""")]
    [InlineData("""{"type":"string","format":"ipv6"}""", "\"::1\"", "\"::1%any text\"")]
    [InlineData("""{"type":"string","format":"cidr"}""", "\"::/64\"", "\"1/8\"")]
    [InlineData("""{"type":"integer"}""", "9223372036854775807", "1e25")]
    public void No_restriction_is_ignored(string schema, string good, string bad)
    {
        Assert.Empty(SchemaValidator.Validate(ListOf(1, good), SchemaOf(schema)));
        Assert.NotEmpty(SchemaValidator.Validate(ListOf(1, bad), SchemaOf(schema)));
    }

    [Theory]
    [InlineData("v1", "Pod", """{"name":"A b:c","generateName":".","finalizers":["ab"]}""", "")]
    [InlineData("a/b/c", "Pod", "{}", "l[0].apiVersion")]
    [InlineData("v1", "a b", "{}", "l[0].kind")]
    [InlineData("v1", "Pod", """{"name":"../x"}""", "l[0].metadata.name")]
    [InlineData("v1", "Pod", """{"generateName":"a/"}""", "l[0].metadata.generateName")]
    [InlineData("v1", "Pod", """{"namespace":"A"}""", "l[0].metadata.namespace")]
    [InlineData("v1", "Pod", """{"labels":{"a b":"c"}}""", "l[0].metadata.labels")]
    public void The_type_and_metadata_of_an_embedded_object_are_validated(string version, string kind, string metadata, string path)
    {
        var errors = SchemaValidator.Validate(ListOf(1, $$"""{"apiVersion":"{{version}}","kind":"{{kind}}","metadata":{{metadata}} }"""),
            SchemaOf("""{"type":"object","x-kubernetes-embedded-resource":true,"x-kubernetes-preserve-unknown-fields":true}"""));
        Assert.Equal(path, string.Join(' ', errors.Select(e => e.Path)));
    }

    [Fact]
    public void A_pattern_is_prepared_once_for_all_places()
    {
        var parts = SchemaOf("{\"allOf\":[{\"pattern\":\"a\"},{\"pattern\":\"a\"}]}").Find("l")!.Node.Element!.Rules!.AllOf;
        Assert.Same(parts[0].Rules!.Pattern, parts[1].Rules!.Pattern);
    }

    [Fact]
    public void The_largest_object_is_accepted_with_a_usual_schema()
    {
        var element = """
            {"type":"object","properties":{"name":{"type":"string","maxLength":63,"pattern":"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"},
             "port":{"type":"integer","minimum":1,"maximum":65535},"protocol":{"type":"string","enum":["TCP","UDP"]},
            """ + Repeat(20, i => $"\"a{i}\":" + "{\"type\":\"string\"}") + "}}";
        Assert.Empty(SchemaValidator.Validate(ListOf(40_000, """{"name":"web-12345","port":80,"protocol":"TCP"}"""), SchemaOf(element)));
    }

    [Fact]
    public void Values_beyond_the_limit_take_no_memory()
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(new int[1_000_000]);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<JsonException>(() => JsonTree.Parse(json, maxValues: 100));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, json.Length);
    }

    [Fact]
    public void A_number_has_one_spelling_and_is_finite()
    {
        Assert.Equal("[80,80,80,0.5,0,9007199254740993]", JsonTree.Parse("[80,80.0,8e1,0.50,1e-999,9007199254740993]"u8)!.ToJsonString());
        Assert.Throws<JsonException>(() => JsonTree.Parse("1e999"u8));
    }

    [Theory]
    [MemberData(nameof(Elements), DisableDiscoveryEnumeration = true)]
    public void Validation_ends_when_it_takes_too_many_steps(string element, string value)
    {
        var errors = SchemaValidator.Validate(ListOf(10_000, value), SchemaOf(element));
        Assert.Contains(errors, e => e.Detail == "the schema has too many rules for an object of this size");
    }

    [Fact]
    public void Defaults_end_when_the_object_is_larger_than_any_may_be()
    {
        var value = "{" + Repeat(1000, i => $"\"k{i}\":{i}") + "}";
        var schema = SchemaOf("{\"type\":\"object\",\"properties\":{\"a\":{\"type\":\"object\",\"additionalProperties\":true,\"default\":"
            + value + "}}}");
        var list = ListOf(10_000, "{}");
        Assert.True(Defaulter.Apply(list, schema));
        Assert.InRange(JsonExtent.Of(list).Bytes, ApiLimits.ObjectBytes, ApiLimits.ObjectBytes + 100_000);
    }

    [Fact]
    public void A_message_shows_the_beginning_of_a_long_value() =>
        Assert.InRange(FieldError.Invalid(FieldPath.Of("a"), new string('x', 1_000_000), "is wrong").ToString().Length, 10_000, 10_100);

    private static string Repeat(int count, Func<int, string> text) => string.Join(',', Enumerable.Range(0, count).Select(text));

    private static JsonObject ListOf(int count, string value) =>
        JsonNode.Parse("{\"l\":[" + Repeat(count, _ => value) + "]}")!.AsObject();

    private static SchemaNode SchemaOf(string element) => OpenApiSchemaReader.ReadKind(
        JsonElement.Parse("{\"type\":\"object\",\"properties\":{\"l\":{\"type\":\"array\",\"items\":" + element + "}}}"),
        new ApiKindAttribute("example.com", "v1", "Example"), "com.example.v1.Example");
}
