using System.Text;
using System.Text.Json;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>Schemas that Kubernetes accepts, each with a valid and an invalid value.</summary>
public sealed class UnusualSchemaTests
{
    [Fact]
    public void Members_in_the_restrictions_of_the_root_have_to_be_described()
    {
        var root = ApiJson.Deserialize<JSONSchemaProps>("""{"type":"object","anyOf":[{"properties":{"b":{}}}],"not":{"items":{}}}"""u8);
        var errors = new FieldErrors();
        new SchemaRules(new DefinitionBudget(), errors).CheckRoot(root, FieldPath.Of("s"), hasStatus: false);
        Assert.Equal(
            [
                "s.properties[b]: Required value: because it is defined in s.anyOf[0].properties[b]",
                "s.items: Required value: because it is defined in s.not.items",
            ],
            errors.Select(e => e.ToString()));
    }

    [Theory]
    [InlineData("""{"type":"string","x-kubernetes-int-or-string":true}""", "1", "true")]
    [InlineData("""{"x-kubernetes-preserve-unknown-fields":true,"anyOf":[{"type":"integer"},{"type":"string"}]}""", "1", "true")]
    [InlineData("""{"type":"object","additionalProperties":false}""", "{}", """{"a":1}""")]
    [InlineData("""{"type":"object","x-kubernetes-preserve-unknown-fields":true,"anyOf":[{"properties":{"a":{"maximum":1}}}]}""",
        """{"a":1}""", """{"a":2}""")]
    [InlineData("""{"type":"object","properties":{"namespace":{"type":"string"}},RULE:"self.namespace == 'a'"}]}""",
        """{"namespace":"a"}""", """{"namespace":"b"}""")]
    [InlineData("""{"type":"object","properties":{"a":{"type":"object","additionalProperties":true}},RULE:"has(self.a)"}]}""",
        """{"a":{"b":1}}""", "{}")]
    [InlineData("""
        {"type":"array","maxItems":100,"items":{"x-kubernetes-int-or-string":true,"maxLength":20},
         RULE:"self.all(x, type(x) == int || x.matches('^[0-9]+[a-z]*$'))"}]}
        """, """[1,"1m"]""", """["m"]""")]
    [InlineData("""
        {"type":"object","x-kubernetes-embedded-resource":true,RULE:"self.metadata.namespace == 'a'"}],
         "properties":{"metadata":{"type":"object","properties":{"namespace":{"type":"string"}}}}}
        """, """{"apiVersion":"v1","kind":"A","metadata":{"namespace":"a"}}""",
        """{"apiVersion":"v1","kind":"A","metadata":{"namespace":"b"}}""")]
    public void A_schema_is_accepted_and_enforced(string spec, string valid, string invalid)
    {
        string json = $$"""{"type":"object","properties":{"spec":{{spec}} } }"""
            .Replace("RULE", """ "x-kubernetes-validations":[{"rule" """, StringComparison.Ordinal);
        var errors = new FieldErrors();
        new SchemaRules(new DefinitionBudget(), errors)
            .CheckRoot(ApiJson.Deserialize<JSONSchemaProps>(Encoding.UTF8.GetBytes(json)), FieldPath.Root, hasStatus: false);
        SchemaNode schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse(json), new("example.com", "v1", "Thing"), "");
        var rules = RuleTree.Build(schema, FieldPath.Root, errors);
        Assert.Empty(errors);
        Assert.Empty(Check(valid));
        Assert.NotEmpty(Check(invalid));

        FieldError[] Check(string value)
        {
            var obj = Requests.Json($$"""{"spec":{{value}} }""");
            return [.. SchemaValidator.Validate(obj, schema), .. rules is null ? [] : RuleEvaluation.Check(rules, obj, null)];
        }
    }
}
