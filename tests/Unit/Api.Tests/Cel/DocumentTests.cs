using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Api.Tests.Cel;

/// <summary>Objects of the API in expressions.</summary>
public sealed class DocumentTests
{
    private static readonly SchemaNode Schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse("""
        {"type":"object","properties":{"spec":{"type":"object","required":["name"],"properties":{
          "name":{"type":"string","maxLength":10},
          "at":{"type":"string","format":"date-time"},
          "every":{"type":"string","format":"duration"},
          "data":{"type":"string","format":"byte"},
          "ratio":{"type":"number"},
          "port":{"x-kubernetes-int-or-string":true},
          "empty":{"type":"string","nullable":true},
          "app-name":{"type":"string"},
          "namespace":{"type":"string"},
          "labels":{"type":"object","additionalProperties":{"type":"string"}},
          "free":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
          "set":{"type":"array","maxItems":5,"items":{"type":"string","maxLength":3},"x-kubernetes-list-type":"set"},
          "map":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k"],
                 "items":{"type":"object","properties":{"k":{"type":"string"},"v":{"type":"integer"}}}}}}}}
        """), new ApiKindAttribute("example.com", "v1", "Example"), "com.example.v1.Example");

    private static readonly CelEnvironment Environment = CelEnvironment.Kubernetes.With(
        new CelVariable("self", SchemaTypes.TypeOf(Schema, "Example")!), new CelVariable("oldSelf", SchemaTypes.TypeOf(Schema, "Example")!));

    private static readonly CelValue[] Inputs = [.. new[]
    {
        """
        {"metadata":{"name":"x"},"spec":{"name":"n","at":"2026-01-01T00:00:00Z","every":"1h","data":"aGk=","ratio":2,"port":80,"empty":null,
         "app-name":"a","namespace":"ns","labels":{"a.b/c":"1"},"free":{"x":1},"set":["a","b"],"map":[{"k":"a","v":1},{"k":"b","v":2}]}}
        """,
        """{"spec":{"set":["b","a"],"map":[{"k":"b","v":2},{"k":"a","v":1}],"port":"http"}}""",
    }.Select(t => CelDocument.Of(JsonNode.Parse(t), Schema))];

    [Theory]
    [InlineData("self.spec.at.getFullYear() == 2026 && self.spec.every == duration('60m') && self.spec.data == b'hi'")]
    [InlineData("self.spec.ratio == 2.0 && type(self.spec.port) == int && type(oldSelf.spec.port) == string")]
    [InlineData("!has(self.spec.empty) && has(self.spec.name) && !has(oldSelf.spec.name)")]
    [InlineData("self.spec.app__dash__name == 'a' && self.spec.__namespace__ == 'ns'")]
    [InlineData("self.spec.namespace == 'ns' && has(self.spec.namespace) && !oldSelf.spec.?namespace.hasValue()")]
    [InlineData("self.spec.labels['a.b/c'] == '1' && 'a.b/c' in self.spec.labels && self.spec.labels.all(k, k.size() == 5)")]
    [InlineData("self.metadata.name == 'x' && self.spec.set == oldSelf.spec.set && self.spec.map == oldSelf.spec.map")]
    [InlineData("self.spec.set + ['c', 'a'] == ['a', 'b', 'c'] && (self.spec.map + oldSelf.spec.map).map(e, e.k) == ['a', 'b']")]
    [InlineData("self.spec.set != ['a', 'a']")]
    [InlineData("""
        '%s %s %s'.format([self.spec.set, self.spec.labels, [self.spec.every]]) == '["a", "b"] {"a.b/c":"1"} [duration("3600s")]'
        """)]
    public void Rules_that_hold(string expression)
    {
        var compilation = Environment.Compile(expression);
        Assert.Equal("", compilation.Message);
        Assert.Equal("true", compilation.Program!.Evaluate(Inputs).Value.ToString());
    }

    [Fact]
    public void The_types_of_the_fields_of_metadata_are_computed_once()
    {
        var schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse("""
            {"type":"object","properties":{"metadata":{"type":"object","properties":{"name":{"type":"string","maxLength":5}}}}}
            """), new ApiKindAttribute("example.com", "v1", "Example"), "");
        var metadata = SchemaTypes.TypeOf(schema, "Example")!.Fields!("metadata")!;
        Assert.Same(metadata.Fields!("name"), metadata.Fields!("name"));
    }

    [Theory]
    [InlineData("30d", "720h")]
    [InlineData("22 ns", "22ns")]
    [InlineData("1 week 2 Days 3h", "219h")]
    [InlineData("1 year", null)]
    [InlineData("-1d", null)]
    [InlineData("9999999999999999999w", null)]
    public void A_duration_in_an_object_can_have_days_and_words(string text, string? expected)
    {
        var document = new JsonObject { ["spec"] = new JsonObject { ["name"] = "n", ["every"] = text } };
        var self = CelDocument.Of(document, Schema);
        var program = Environment.Compile($"self.spec.every == duration('{expected ?? "0"}')").Program!;
        Assert.Equal(expected is not null, SchemaValidator.Validate(document, Schema).Count == 0);
        Assert.Equal(expected is not null, program.Evaluate([self, self]).Value.IsTrue);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Every_element_with_a_repeated_key_is_compared(int first, bool isEqual)
    {
        static CelValue With(int value) =>
            CelDocument.Of(JsonNode.Parse($$"""{"spec":{"map":[{"k":"a","v":{{value}} },{"k":"a","v":2}]} }"""), Schema);
        var program = Environment.Compile("self == oldSelf").Program!;
        Assert.Equal(isEqual, program.Evaluate([With(1), With(first)]).Value.IsTrue);
    }

    [Theory]
    [InlineData(@"x\u0000String y", "z", 1)]
    [InlineData("z", @"x\u0000String y", 2)]
    [InlineData("x", @"y\u0000String z", 2)]
    [InlineData(@"x\u0000String y", "z", 2, "60m")]
    public void Elements_are_merged_only_if_each_of_their_keys_is_equal(string a, string b, long count, string c = "1h")
    {
        var schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse("""
            {"type":"object","properties":{"map":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["a","b","c"],
             "items":{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"},
             "c":{"type":"string","format":"duration"}}}}}}
            """), new ApiKindAttribute("example.com", "v1", "Example"), "");
        CelValue With(string first, string second, string third) =>
            CelDocument.Of(JsonNode.Parse($$"""{"map":[{"a":"{{first}}","b":"{{second}}","c":"{{third}}"}]}"""), schema);
        var program = Environment.Compile("size(dyn(self).map + dyn(oldSelf).map)").Program!;
        Assert.Equal(count, program.Evaluate([With(@"x\u0000String y", "z", "1h"), With(a, b, c)]).Value.AsInt);
    }

    [Theory]
    [InlineData("dyn(self.spec.free).all(k, true)")]
    [InlineData("'%s'.format([self.spec.free]) != ''")]
    [InlineData("[1].transformMapEntry(k, v, dyn(self.spec.free)).size() == 0")]
    [InlineData("self.spec.free == self.spec.free")]
    public void Skipping_unknown_fields_is_counted(string expression)
    {
        var free = new JsonObject(Enumerable.Range(0, 2000).Select(i => KeyValuePair.Create($"k{i}", (JsonNode?)0)));
        var self = CelDocument.Of(new JsonObject { ["spec"] = new JsonObject { ["free"] = free } }, Schema);
        var outcome = Environment.Compile(expression).Program!.Evaluate([self, self]);
        Assert.True(outcome.Value.IsTrue);
        Assert.InRange(outcome.Spent, 2000, 4000);
    }

    [Fact]
    public void An_error_does_not_read_the_fields_of_an_object() =>
        Assert.Equal("no such key: {...}", Environment.Compile("{1: 1}[dyn(self.spec.free)]").Program!.Evaluate(Inputs).Value.Error);

    [Fact]
    public void A_long_text_with_a_format_is_parsed_once()
    {
        var self = CelDocument.Of(new JsonObject { ["spec"] = new JsonObject { ["data"] = new string('a', 100) } }, Schema);
        var program = Environment.Compile("self.spec.data").Program!;
        Assert.Same(program.Evaluate([self, self]).Value.AsObject, program.Evaluate([self, self]).Value.AsObject);
    }

    [Theory]
    [InlineData("every", "1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d")]
    [InlineData("every", "1s1s1s1s1s1s1s1s1s1s1s1s1s1s1s1s1s1s1s1s")]
    [InlineData("at", "2020-01-01T00:00:00Z")]
    public void A_short_text_with_a_format_is_parsed_once(string field, string value)
    {
        var (text, schema) = (JsonNode.Parse($"\"{value}\""), Schema.Find("spec")!.Node.Find(field)!.Node);
        Assert.False(CelDocument.Of(text, schema).IsError);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 1000; i++) CelDocument.Of(text, schema);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000);
    }

    [Theory]
    [InlineData("self.spec.free.x == 1", "undefined field 'x'")]
    [InlineData("self.metadata.labels == {}", "undefined field 'labels'")]
    [InlineData("self.spec.name > 1", "found no matching overload for '_>_' applied to '(string, int)'")]
    public void What_rules_cannot_see(string expression, string error) =>
        Assert.Contains(error, Environment.Compile(expression).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("self.spec.name == 'a'", 4, 4)]
    [InlineData("self.spec.set.all(s, s.startsWith('a'))", 4, 29)]
    [InlineData("self.spec.name.contains('a')", 3, 7)]
    [InlineData("self.spec.map.all(e, e.v > 0)", 4, 1)]
    public void Estimated_cost(string expression, long least, long most)
    {
        var cost = Environment.Compile(expression).Program!.EstimatedCost;
        Assert.Equal(least, (long)cost.Min);
        if (most > 1) Assert.Equal(most, (long)cost.Max);
        else Assert.True(cost.Max > 1_000_000);
    }

    /// <summary>The costs are those that kube-apiserver 1.34 estimates.</summary>
    [Theory]
    [InlineData("isURL(self.long)", 3)]
    [InlineData("matches(self.long, '^a+$')", 3)]
    [InlineData("semver(self.short) == semver(self.short)", 85)]
    [InlineData("self.short.split('/')[0].matches('^[a-z]+$')", 85)]
    [InlineData("self.short.findAll('a+').all(x, x.contains('a'))", 1644)]
    public void What_Kubernetes_takes_to_be_cheap_is_cheap(string expression, long most)
    {
        var self = CelType.Object("self", field => CelType.String.WithMaxSize(field == "short" ? 400 : 3_000_000)).WithMaxSize(0);
        var environment = CelEnvironment.Kubernetes.With(new CelVariable("self", self));
        Assert.Equal(most, (long)environment.Compile(expression).Program!.EstimatedCost.Max);
    }

    [Theory]
    [InlineData("self.split('@')[1].matches('^a+$')")]
    [InlineData("string(bytes(self)).matches('^a+$')")]
    public void What_is_made_of_a_short_text_is_short(string expression)
    {
        var environment = CelEnvironment.Kubernetes.With(new CelVariable("self", CelType.String.WithMaxSize(100)));
        Assert.InRange((long)environment.Compile(expression).Program!.EstimatedCost.Max, 1, 1000);
    }
}
