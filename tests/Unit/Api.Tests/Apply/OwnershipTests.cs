using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Api.Tests.Apply;

/// <summary>Several managers write the spec of one custom object.</summary>
public sealed class OwnershipTests
{
    private SchemaNode _schema = SchemaWith("granular");
    private JsonObject? _live;

    [Fact]
    public void An_empty_keyed_list_has_no_owner()
    {
        Apply("a", """{"n":1,"list":[]}""");
        Assert.Equal("""{"f:spec":{"f:n":{}}}""", FieldsOf("a"));
    }

    private static SchemaNode SchemaWith(string mapType) => OpenApiSchemaReader.ReadKind(JsonElement.Parse($$"""
        {"type":"object","properties":{"spec":{"type":"object","properties":{
          "n":{"type":"integer"},
          "map":{"type":"object","x-kubernetes-map-type":"{{mapType}}","additionalProperties":{"type":"integer"} },
          "set":{"type":"array","x-kubernetes-list-type":"set",
                 "items":{"type":"object","x-kubernetes-map-type":"atomic","x-kubernetes-preserve-unknown-fields":true} },
          "list":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k"],
                  "items":{"type":"object","properties":{"k":{"type":"string"},"v":{"type":"integer"} } } } } } } }
        """), new ApiKindAttribute("a.io", "v1", "A"), "");

    private string Apply(string manager, string spec, bool force = false)
    {
        _live = FieldManager.Apply(_live, new JsonObject { ["spec"] = JsonNode.Parse(spec) }, By(manager), force);
        return _live["spec"]!.ToJsonString();
    }

    private string? FieldsOf(string manager) => _live!["metadata"]!["managedFields"]!.AsArray()
        .SingleOrDefault(e => (string?)e!["manager"] == manager)?["fieldsV1"]!.ToJsonString();

    private FieldWrite By(string manager) => new() { Schema = _schema, Manager = manager, ApiVersion = "a.io/v1", Now = default };
}
