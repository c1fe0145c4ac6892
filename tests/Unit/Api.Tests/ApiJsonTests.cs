using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Api.Tests;

public sealed class ApiJsonTests
{
    [Fact]
    public void Every_member_of_every_kind_is_kept_in_its_order()
    {
        foreach (var kind in SchemaRegistry.KindTypes)
        {
            var document = Complete(SchemaRegistry.For(kind))!;
            var text = document.ToJsonString(ApiJson.Options);
            var fromText = ApiJson.Deserialize(Encoding.UTF8.GetBytes(text), kind, null);
            Assert.Equal(text, ApiJson.ToDocument(fromText).ToJsonString(ApiJson.Options));
            Assert.Equal(text, Encoding.UTF8.GetString(ApiJson.Serialize(ApiJson.FromDocument(document, kind))));
        }
    }

    [Fact]
    public void An_updated_document_equals_a_new_one()
    {
        string[] specs =
        [
            """{"containers":[]}""",
            """{"containers":[{"name":"a","args":["x",null]}],"priority":1,"nodeSelector":{"k":"v"}}""",
            """{"containers":[{"name":"a","args":[null,"y"]},{"name":"b"}],"priority":2,"nodeSelector":{"l":"v"}}""",
            """{"containers":[null,{"name":"b","future":1}],"overhead":{"cpu":"1"}}""",
            Complete(SchemaRegistry.For<PodSpec>())!.ToJsonString(),
        ];
        foreach (var (before, after) in specs.SelectMany(a => specs.Select(b => (JsonNode.Parse(a)!.AsObject(), JsonNode.Parse(b)!))))
        {
            var updated = ApiJson.UpdateDocument(before, ApiJson.FromDocument<PodSpec>(before), ApiJson.FromDocument<PodSpec>(after));
            Assert.True(JsonNode.DeepEquals(after, updated), updated.ToJsonString());
        }
    }

    /// <summary>The names of ReplicaSets contain a hash of this text, so a difference would restart all pods after an upgrade.</summary>
    [Fact]
    public void A_template_has_the_text_that_the_base_library_writes()
    {
        var options = new JsonSerializerOptions(ApiJson.Options) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };
        var template = Complete(SchemaRegistry.For<PodTemplateSpec>()).Deserialize<PodTemplateSpec>(options)!;
        Assert.Equal(JsonSerializer.SerializeToNode(template, options)!.ToJsonString(), ApiJson.ToDocument(template).ToJsonString());
    }

    [Theory]
    [InlineData("""{"spec":{"priority":"1"}}""", "PodSpec.priority")]
    [InlineData("""{"spec":{"priority":3000000000}}""", "PodSpec.priority")]
    [InlineData("""{"spec":{"nodeName":1}}""", "PodSpec.nodeName")]
    [InlineData("""{"spec":{"containers":[{"args":{}}]}}""", "Container.args")]
    [InlineData("""{"metadata":{"creationTimestamp":"today"}}""", "ObjectMeta.creationTimestamp")]
    [InlineData("[]", "invalid Pod")]
    [InlineData("null", "Pod")]
    public void An_error_names_the_member(string json, string member)
    {
        Assert.Contains(member, Assert.Throws<JsonException>(() => ApiJson.Deserialize<Pod>(Encoding.UTF8.GetBytes(json))).Message);
        Assert.Contains(member, Assert.Throws<JsonException>(() => ApiJson.FromDocument<Pod>(JsonNode.Parse(json)!)).Message);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{} {}")]
    [InlineData("""{"spec":{""")]
    [InlineData("""{"\ud800":1}""")]
    public void Invalid_text_is_refused(string json) =>
        Assert.ThrowsAny<JsonException>(() => ApiJson.Deserialize<Pod>(Encoding.UTF8.GetBytes(json)));

    [Fact]
    public void Null_is_an_absent_member_but_stays_in_lists_and_unknown_members()
    {
        var json = """{"type":null,"enum":[null],"items":{"required":[null]},"future":null}"""u8;
        JSONSchemaProps[] read = [ApiJson.Deserialize<JSONSchemaProps>(json), ApiJson.FromDocument<JSONSchemaProps>(JsonNode.Parse(json)!)];
        Assert.All(read, schema =>
            Assert.Equal("""{"enum":[null],"items":{"required":[null]},"future":null}""", ApiJson.ToDocument(schema).ToJsonString()));
    }

    /// <summary>A value with all members that its schema has, and one more.</summary>
    private static JsonNode? Complete(SchemaNode schema, string parent = "") => schema.Type switch
    {
        SchemaType.Object when schema.GoName == parent => new JsonObject(),
        SchemaType.Object => new JsonObject(schema.Fields.Select(f => KeyValuePair.Create(f.Name, Complete(f.Node, schema.GoName))))
        {
            ["future"] = new JsonArray(1, null),
        },
        SchemaType.Map => new JsonObject { ["kä\"y"] = Complete(schema.Element!, parent) },
        SchemaType.List => new JsonArray(Complete(schema.Element!, parent)),
        SchemaType.Integer or SchemaType.IntOrString => 8080,
        SchemaType.Number => 1.5,
        SchemaType.Boolean => false,
        SchemaType.Bytes => "AAEC",
        SchemaType.Quantity => "100m",
        SchemaType.Time => "2020-01-02T03:04:05Z",
        SchemaType.MicroTime => "2020-01-02T03:04:05.000006Z",
        _ => "<ä\n>",
    };
}
