using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Api.Tests.Schema;

/// <summary>A tree read from an OpenAPI document does what a tree read from records does.</summary>
public class StructuralSchemaTests
{
    private const string Document = """
        {"type":"object","required":["spec"],"properties":{
          "metadata":{"type":"object","properties":{"name":{"type":"string","maxLength":8}}},
          "spec":{"type":"object","required":["schedule"],"properties":{
            "schedule":{"type":"string","pattern":"^[\\d*]+( \\S+){4}$"},
            "replicas":{"type":"integer","minimum":1,"maximum":10,"default":1},
            "port":{"x-kubernetes-int-or-string":true},
            "policy":{"type":"string","enum":["Allow","Forbid"]},
            "ratio":{"type":"number","exclusiveMinimum":true,"minimum":0,"multipleOf":0.5},
            "until":{"type":"string","format":"date-time","nullable":true},
            "share":{"type":"number","minimum":-1,"maximum":1},
            "hosts":{"type":"array","items":{"type":"string"},"not":{"items":{"pattern":"^[0-9.]+$"},"minItems":1}},
            "free":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
            "limits":{"type":"object","additionalProperties":{"type":"integer"},"maxProperties":2},
            "tags":{"type":"array","items":{"type":"string"},"x-kubernetes-list-type":"set"},
            "steps":{"type":"array","maxItems":3,"x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name"],"items":{
              "type":"object","required":["name"],"properties":{"name":{"type":"string"},"command":{"type":"string"},"retries":{"type":"integer","default":3}}}},
            "source":{"type":"object","properties":{"git":{"type":"string"},"oci":{"type":"string"}},"oneOf":[{"required":["git"]},{"required":["oci"]}]},
            "template":{"type":"object","x-kubernetes-embedded-resource":true,"x-kubernetes-preserve-unknown-fields":true}}},
          "status":{"type":"object","properties":{"runs":{"type":"integer"}}}}}
        """;

    private static readonly SchemaNode Tabs = OpenApiSchemaReader.ReadKind(JsonElement.Parse(Document),
        new ApiKindAttribute("example.com", "v1", "CronTab"), "com.example.v1.CronTab");

    [Fact]
    public void Decoding_drops_what_the_schema_does_not_know_and_keeps_what_it_leaves_open()
    {
        var decoded =
            Decode("""{"extra":1,"spec":{"schedule":"* * * * *","x":1,"replicas":null,"until":null,"free":{"a":{"b":[null]}},"template":{"apiVersion":"v1","kind":"Pod","spec":{"any":1}}}}""",
                out var warnings);
        Assert.Equal(["unknown field \"extra\"", "unknown field \"spec.x\""], warnings);
        Assert.Equal(
            """{"spec":{"schedule":"* * * * *","until":null,"free":{"a":{"b":[null]}},"template":{"apiVersion":"v1","kind":"Pod","spec":{"any":1}}},"apiVersion":"example.com/v1","kind":"CronTab"}""",
            decoded.ToJsonString());
    }

    [Theory]
    [InlineData("""{"port":1,"policy":"Allow","port":null}""", """{"policy":"Allow"}""")]
    [InlineData("""{"port":1,"port":null,"port":2}""", """{"port":2}""")]
    [InlineData("""{"limits":{"a":1,"b":2,"a":null}}""", """{"limits":{"b":2}}""")]
    [InlineData("""{"limits":{"a":1,"a":null,"a":2}}""", """{"limits":{"a":2}}""")]
    public void The_last_value_of_a_repeated_name_counts_even_if_it_is_null(string spec, string expected) =>
        Assert.Equal(expected, Decode($$"""{"spec":{{spec}}}""", out _)["spec"]!.ToJsonString());

    [Fact]
    public void Defaults_fill_what_is_absent_at_any_depth()
    {
        var tab = Decode("""{"spec":{"schedule":"* * * * *","steps":[{"name":"a"},{"name":"b","retries":1}]}}""", out _);
        Defaulter.Apply(tab, Tabs);
        Assert.Equal((1, 3, 1),
            ((int)tab["spec"]!["replicas"]!, (int)tab["spec"]!["steps"]![0]!["retries"]!, (int)tab["spec"]!["steps"]![1]!["retries"]!));
    }

    [Theory]
    [InlineData("""{"replicas":"two"}""",
        "spec.replicas: Invalid value: \"string\": spec.replicas in body must be of type integer: \"string\"")]
    [InlineData("""{"replicas":1.5}""",
        "spec.replicas: Invalid value: \"number\": spec.replicas in body must be of type integer: \"number\"")]
    [InlineData("""{"replicas":1.5}""",
        "<nil>: Invalid value: \"\": Checked value must be of type integer (default format) in spec.replicas")]
    [InlineData("""{"replicas":11}""", "spec.replicas: Invalid value: 11: spec.replicas in body should be less than or equal to 10")]
    [InlineData("""{"replicas":0}""", "spec.replicas: Invalid value: 0: spec.replicas in body should be greater than or equal to 1")]
    [InlineData("""{"ratio":0}""", "spec.ratio: Invalid value: 0: spec.ratio in body should be greater than 0")]
    [InlineData("""{"ratio":0.7}""", "spec.ratio: Invalid value: 0.7: spec.ratio in body should be a multiple of 0.5")]
    [InlineData("""{"share":1e30}""", "spec.share: Invalid value: 1e+30: spec.share in body should be less than or equal to 1")]
    [InlineData("""{"share":-1e30}""", "spec.share: Invalid value: -1e+30: spec.share in body should be greater than or equal to -1")]
    [InlineData("""{"hosts":["10.0.0.1"]}""",
        "<nil>: Invalid value: \"\": \"spec.hosts\" must not validate the schema (not)")]
    [InlineData("""{"hosts":["a.example"]}""", null)]
    [InlineData("""{"schedule":"now\n"}""",
        "spec.schedule: Invalid value: \"now\\n\": spec.schedule in body should match '^[\\d*]+( \\S+){4}$'")]
    [InlineData("""{"policy":"Maybe"}""", "spec.policy: Unsupported value: \"Maybe\": supported values: \"Allow\", \"Forbid\"")]
    [InlineData("""{"until":"tomorrow"}""",
        "spec.until: Invalid value: \"tomorrow\": spec.until in body must be of type date-time: \"tomorrow\"")]
    [InlineData("""{"port":1.5}""", "spec.port: Invalid value: \"number\": spec.port in body must be of type integer,string: \"number\"")]
    [InlineData("""{"limits":{"a":"x"}}""",
        "spec.limits.a: Invalid value: \"string\": spec.limits.a in body must be of type integer: \"string\"")]
    [InlineData("""{"limits":{"a":1,"b":2,"c":3}}""", "spec.limits: Too many: 3: must have at most 2 items")]
    [InlineData("""{"tags":["a","b","a"]}""", "spec.tags[2]: Duplicate value: \"a\"")]
    [InlineData("""{"steps":[{"name":"a"},{"name":"a"}]}""", "spec.steps[1]: Duplicate value: {\"name\":\"a\"}")]
    [InlineData("""{"steps":[{}]}""", "spec.steps[0].name: Required value")]
    [InlineData("""{"source":{"git":"a","oci":"b"}}""",
        "<nil>: Invalid value: \"\": \"spec.source\" must validate one and only one schema (oneOf). Found 2 valid alternatives")]
    [InlineData("""{"template":{"spec":{}}}""", "spec.template.apiVersion: Required value")]
    [InlineData("""{"port":"http","until":null,"free":{"x":1},"source":{"git":"a"},"ratio":1.5,"schedule":"1 * * * *"}""", null)]
    public void Values_are_checked_in_the_words_of_kubernetes(string spec, string? complaint)
    {
        var tab = new JsonObject { ["metadata"] = new JsonObject { ["name"] = "a" }, ["spec"] = JsonNode.Parse(spec) };
        tab["spec"]!["schedule"] ??= "* * * * *";
        var errors = SchemaValidator.Validate(Decode(tab.ToJsonString(), out _), Tabs).Select(e => e.ToString()).ToList();
        if (complaint is null) Assert.Empty(errors);
        else Assert.Contains(complaint, errors);
    }

    [Theory]
    [InlineData("""{"tags":["a","b"]}""", """{"tags":["b","b"]}""", 1)]
    [InlineData("""{"steps":[{"name":"a"},{"name":"b"}]}""", """{"steps":[{"name":"b","command":"x"},{"name":"b"}]}""", 1)]
    [InlineData("""{"tags":["b","b"]}""", """{"tags":["b","b"],"replicas":2}""", 0)]
    [InlineData("""{"tags":["b","b"]}""", """{"tags":["b","b","c"]}""", 0)]
    public void An_update_may_have_duplicates_only_if_the_old_object_has_some(string before, string now, int duplicates)
    {
        static JsonObject Tab(string spec) => new() { ["spec"] = JsonNode.Parse(spec) };
        var errors = SchemaValidator.ValidateUpdate(Tab(now), Tab(before), Tabs);
        Assert.Equal(duplicates, errors.Count(e => e.Type == FieldErrorType.Duplicate));
    }

    [Fact]
    public void Names_can_be_restricted_and_required_members_are_missed()
    {
        var errors = SchemaValidator.Validate(Decode("""{"metadata":{"name":"much-too-long"}}""", out _), Tabs)
            .Select(e => e.ToString())
            .ToList();
        Assert.Equal(["metadata.name: Too long: may not be more than 8 bytes", "spec: Required value"], errors);
    }

    [Fact]
    public void Apply_merges_lists_by_the_keys_of_the_schema()
    {
        var live = FieldManager.Apply(null,
            Decode("""{"spec":{"schedule":"* * * * *","steps":[{"name":"a","command":"x"}],"tags":["a"],"free":{"mine":1}}}""", out _),
            By("me"), force: false);
        live = FieldManager.Apply(live,
            Decode("""{"spec":{"steps":[{"name":"b"},{"name":"a","retries":5}],"tags":["b"],"free":{"yours":{"deep":2}}}}""", out _),
            By("you"), force: false);
        Assert.Equal(
            """{"schedule":"* * * * *","steps":[{"name":"b"},{"name":"a","command":"x","retries":5}],"tags":["a","b"],"free":{"mine":1,"yours":{"deep":2}}}""",
            live["spec"]!.ToJsonString());
        var conflict =
            Assert.Throws<StatusException>(
                () => FieldManager.Apply(live, Decode("""{"spec":{"free":{"yours":{"deep":3}}}}""", out _), By("me"), force: false));
        Assert.Equal("Apply failed with 1 conflict: conflict with \"you\": .spec.free.yours.deep", conflict.Message);
    }

    [Fact]
    public void Apply_replaces_lists_that_the_schema_leaves_open()
    {
        var live = FieldManager.Apply(null, Decode("""{"spec":{"schedule":"* * * * *","free":{"ports":[80,{"a":1}]}}}""", out _),
            By("me"), force: false);
        live = FieldManager.Apply(live, Decode("""{"spec":{"schedule":"* * * * *","free":{"ports":[81]}}}""", out _), By("me"), force: false);
        Assert.Equal("""{"ports":[81]}""", live["spec"]!["free"]!.ToJsonString());
    }

    [Theory]
    [InlineData("""{"apiVersion":"example.com/v1"}""", "(must be of type CronTab): Object 'Kind' is missing")]
    [InlineData("""{"kind":"CronTab"}""", "the API version in the data () does not match the expected API version (example.com/v1)")]
    public void A_body_must_name_its_kind_and_version(string json, string message)
    {
        var error = Assert.Throws<StatusException>(
            () => BodyDecoder.Decode(System.Text.Encoding.UTF8.GetBytes(json), isYaml: false, Tabs, FieldValidation.Ignore));
        Assert.Equal(400, error.Code);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    private static FieldWrite By(string manager) =>
        new()
        {
            Schema = Tabs,
            Manager = manager,
            ApiVersion = "example.com/v1",
            Now = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero),
        };

    private static JsonObject Decode(string json, out List<string> warnings)
    {
        List<string> found = warnings = [];
        json = json[..^1] + """, "apiVersion": "example.com/v1", "kind": "CronTab"}""";
        return BodyDecoder.Decode(System.Text.Encoding.UTF8.GetBytes(json), isYaml: false, Tabs, FieldValidation.Warn, found.Add);
    }
}
