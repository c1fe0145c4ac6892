using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>Rules of <c>x-kubernetes-validations</c> and what they say about an object.</summary>
public sealed class ValidationRulesTests
{
    private const string Old = """{"spec":{"min":1,"replicas":3,"mode":"a","items":[{"name":"x","size":1}],"labels":{"k":"v"}}}""";

    private static readonly RuleTree Tree = Build("""
        {"type":"object","properties":{"spec":{"type":"object",
          "x-kubernetes-validations":[
            {"rule":"self.min <= self.replicas","message":"min must not exceed replicas","fieldPath":".min","reason":"FieldValueForbidden"},
            {"rule":"self.replicas < 100","messageExpression":"'too many: %d'.format([self.replicas])"},
            {"rule":"!has(self.mode) || self.mode != 'broken'"}],
          "properties":{
            "min":{"type":"integer"},
            "replicas":{"type":"integer"},
            "mode":{"type":"string","x-kubernetes-validations":[
              {"rule":"self == oldSelf","message":"mode is immutable"},
              {"rule":"oldSelf.hasValue() || self != 'late'","optionalOldSelf":true,"message":"not at the beginning"}]},
            "items":{"type":"array","maxItems":10,"x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name"],"items":{
              "type":"object","required":["name"],"properties":{"name":{"type":"string"},"size":{"type":"integer"}},
              "x-kubernetes-validations":[{"rule":"self.size >= oldSelf.size","message":"cannot shrink"}]}},
            "labels":{"type":"object","maxProperties":10,"additionalProperties":{"type":"string","maxLength":10,
              "x-kubernetes-validations":[{"rule":"self.size() > 0","message":"empty"}]}}}}}}
        """);

    [Theory]
    [InlineData("""{"min":4}""", "spec.min: Forbidden: min must not exceed replicas")]
    [InlineData("""{"replicas":100}""", "spec: Invalid value: too many: 100")]
    [InlineData("""{"mode":"broken"}""",
        "spec: Invalid value: failed rule: !has(self.mode) || self.mode != 'broken'\nspec.mode: Invalid value: \"broken\": mode is immutable")]
    [InlineData("""{"items":[{"name":"y","size":0},{"name":"x","size":0}]}""", "spec.items[1]: Invalid value: cannot shrink")]
    [InlineData("""{"labels":{"k":"","l":""}}""",
        "spec.labels[k]: Invalid value: \"\": empty\nspec.labels[l]: Invalid value: \"\": empty")]
    [InlineData("""{"min":2,"mode":"a"}""", "")]
    public void A_change_is_refused_with_the_message_of_its_rule(string change, string expected)
    {
        JsonObject obj = JsonNode.Parse(Old)!.AsObject();
        foreach (var (name, value) in JsonNode.Parse(change)!.AsObject())
            obj["spec"]![name] = value?.DeepClone();
        Assert.Equal(expected, Check(obj, JsonNode.Parse(Old)!.AsObject()));
    }

    [Theory]
    [InlineData("""{"min":1,"replicas":1,"mode":"x"}""", "")]
    [InlineData("""{"min":1,"replicas":1,"mode":"late"}""", "spec.mode: Invalid value: \"late\": not at the beginning")]
    [InlineData("""{"min":1}""", "spec: Invalid value: \"object\": no such key: replicas evaluating rule: min must not exceed replicas\nspec: Invalid value: \"object\": no such key: replicas evaluating rule: self.replicas < 100")]
    public void A_new_object_is_not_compared_with_an_old_one(string spec, string expected) =>
        Assert.Equal(expected, Check(new JsonObject { ["spec"] = JsonNode.Parse(spec) }, null));

    [Fact]
    public void What_was_there_before_the_rule_is_left_alone() =>
        Assert.Equal("", Check(JsonNode.Parse("""{"metadata":{"labels":{"a":"b"}},"spec":{"min":5,"replicas":1}}""")!.AsObject(),
            JsonNode.Parse("""{"spec":{"min":5,"replicas":1}}""")!.AsObject()));

    [Fact]
    public void Only_transition_rules_check_an_unchanged_value()
    {
        RuleTree tree = Build("""
            {"type":"object","properties":{"l":{"type":"array","maxItems":1,"x-kubernetes-validations":[{"rule":"self != oldSelf"}],
              "items":{"type":"integer","x-kubernetes-validations":[{"rule":"self > 1"}]}}}}
            """);
        var obj = new JsonObject { ["l"] = new JsonArray(1) };
        Assert.Equal("failed rule: self != oldSelf", Assert.Single(RuleEvaluation.Check(tree, obj, obj)).Detail);
    }

    [Fact]
    public void A_rule_can_stand_at_the_name()
    {
        RuleTree tree = Build("""
            {"type":"object","properties":{"metadata":{"type":"object","properties":{
              "name":{"type":"string","x-kubernetes-validations":[{"rule":"self == 'default'"}]}}}}}
            """);
        Assert.Single(RuleEvaluation.Check(tree, JsonNode.Parse("""{"metadata":{"name":"other"}}""")!.AsObject(), null));
    }

    [Fact]
    public void Rules_end_when_more_have_failed_than_are_reported() =>
        Assert.Equal(ApiLimits.FieldErrors + 1, CheckList("false", rules: 10, elements: 100).Count);

    [Fact]
    public void A_constant_rule_has_a_cost() => Assert.Contains("running out of cost budget",
        Assert.Single(CheckList("true", rules: 100, elements: 40_000)).Detail, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"rule":"false","fieldPath":".LONG"}""")]
    [InlineData("""{"rule":"false","message":" LONG"}""")]
    [InlineData("""{"rule":"self.a == ''","message":"LONG"}""")]
    public void The_texts_of_a_rule_are_not_copied_for_each_error(string rule)
    {
        RuleTree tree = Build($$"""
            {"type":"object","properties":{"l":{"type":"array","maxItems":200,"items":{
              "type":"object","additionalProperties":{"type":"string"},"x-kubernetes-validations":[{{rule}}]} } } }
            """.Replace("LONG", new string('m', 1_000_000), StringComparison.Ordinal));
        var obj = new JsonObject { ["l"] = new JsonArray([.. Enumerable.Range(0, 200).Select(_ => new JsonObject())]) };
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(200, RuleEvaluation.Check(tree, obj, null).Count);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    /// <summary>Each turn allocates a delegate.</summary>
    [Fact]
    public void Cheap_rules_share_a_turn()
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Empty(CheckList("true", rules: 200, elements: 5000));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000_000);
    }

    [Theory]
    [InlineData("""{"rule":"self > 0","optionalOldSelf":true}""", "failed rule: self > 0")]
    [InlineData("""{"rule":"self.noSuchFunction()"}""", "rule compile error")]
    public void A_stored_rule_that_would_be_refused_today_is_not_ignored(string rule, string expected)
    {
        string schema = $$"""{"type":"object","properties":{"n":{"type":"integer","x-kubernetes-validations":[{{rule}}]} } }""";
        List<FieldError> errors = [];
        RuleTree tree = Build(schema, errors);
        Assert.NotEmpty(errors);
        FieldError refusal = Assert.Single(RuleEvaluation.Check(tree, new JsonObject { ["n"] = -1 }, null));
        Assert.Contains(expected, refusal.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Rules_end_with_their_request() => Assert.Throws<OperationCanceledException>(() =>
        RuleEvaluation.Check(Tree, new JsonObject { ["spec"] = new JsonObject() }, null, new CancellationToken(canceled: true)));

    [Theory]
    [InlineData(100, 1, "")]
    [InlineData(10_000, 1, "estimated messageExpression cost exceeds budget")]
    [InlineData(1000, 30, "cost total for entire OpenAPIv3 schema exceeds budget")]
    public void The_cost_of_a_message_is_estimated(int items, int rules, string expected)
    {
        const string Rule = """{"rule":"true","messageExpression":"self.all(a, self.all(b, a == b)) ? 'a' : 'b'"}""";
        List<FieldError> errors = [];
        Build($$"""
            {"type":"object","properties":{"l":{"type":"array","maxItems":{{items}},"items":{"type":"integer"},
              "x-kubernetes-validations":[{{string.Join(',', Enumerable.Repeat(Rule, rules))}}]} } }
            """, errors);
        Assert.Equal(expected.Length == 0, errors.Count == 0);
        Assert.Contains(expected, string.Join('\n', errors), StringComparison.Ordinal);
    }

    private static IReadOnlyList<FieldError> CheckList(string rule, int rules, int elements)
    {
        string all = string.Join(',', Enumerable.Repeat($$"""{"rule":"{{rule}}"}""", rules));
        RuleTree tree = Build($$"""
            {"type":"object","properties":{"l":{"type":"array","items":{"type":"boolean","x-kubernetes-validations":[{{all}}]} } } }
            """);
        var list = new JsonArray([.. Enumerable.Range(0, elements).Select(_ => (JsonNode)true)]);
        return RuleEvaluation.Check(tree, new JsonObject { ["l"] = list }, null);
    }

    private static string Check(JsonObject obj, JsonObject? old) => string.Join('\n', RuleEvaluation.Check(Tree, obj, old));

    private static RuleTree Build(string schema)
    {
        List<FieldError> errors = [];
        RuleTree tree = Build(schema, errors);
        Assert.Empty(errors);
        return tree;
    }

    private static RuleTree Build(string schema, List<FieldError> errors) => RuleTree.Build(
        OpenApiSchemaReader.ReadKind(JsonElement.Parse(schema), new ApiKindAttribute("", "v1", "Any"), ""), FieldPath.Root, errors)!;
}
