using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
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

    [Fact]
    public void The_members_of_a_removed_element_lose_their_owners()
    {
        Apply("a", """{"n":1,"list":[{"k":"x","v":1}]}""");
        Update("b", """{"n":1,"list":[{"k":"x","v":2}]}""");
        Apply("a", """{"n":1,"list":[{"k":"y"}]}""");
        Assert.Null(FieldsOf("b"));
        Assert.Equal("""{"n":1,"list":[{"k":"x","v":1}]}""", Apply("a", """{"n":1,"list":[{"k":"x","v":1}]}"""));
    }

    [Fact]
    public void An_object_that_has_become_atomic_keeps_its_members()
    {
        Apply("a", """{"map":{"x":1}}""");
        _schema = SchemaWith("atomic");
        Assert.Equal("""{"map":{"x":1}}""", Apply("a", """{"map":{"x":1}}"""));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Any_write_lists_the_owner_of_an_object_that_has_become_atomic(bool isApply)
    {
        Apply("a", """{"map":{"x":1}}""");
        _schema = SchemaWith("atomic");
        if (isApply) Apply("b", """{"n":1}""");
        else Update("b", """{"n":1,"map":{"x":1}}""");
        Assert.Equal("""{"f:spec":{"f:map":{}}}""", FieldsOf("a"));
    }

    [Fact]
    public void The_owner_of_a_member_owns_an_object_that_has_become_atomic()
    {
        Apply("a", """{"map":{"x":1}}""");
        _schema = SchemaWith("atomic");
        Assert.Equal("Apply failed with 1 conflict: conflict with \"a\": .spec.map",
            Assert.Throws<StatusException>(() => Apply("b", """{"map":{"y":1}}""")).Message);
        Apply("b", """{"map":{"y":1}}""", force: true);
        Assert.Null(FieldsOf("a"));
    }

    [Theory]
    [InlineData("""{"n":1,"map":{"y":1}}""")]
    [InlineData("""{"n":1}""")]
    public void An_update_takes_an_object_that_has_become_atomic_from_its_owners(string spec)
    {
        Apply("a", """{"n":1,"map":{"x":1}}""");
        _schema = SchemaWith("atomic");
        Update("b", spec);
        Assert.Equal("""{"f:spec":{"f:n":{}}}""", FieldsOf("a"));
    }

    [Fact]
    public void An_object_in_a_set_is_shared_whatever_the_order_of_its_members()
    {
        Apply("a", """{"set":[{"x":1,"y":2}]}""");
        Assert.Equal("""{"set":[{"y":2,"x":1}]}""", Apply("b", """{"set":[{"y":2,"x":1}]}"""));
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

    private void Update(string manager, string spec)
    {
        var updated = new JsonObject { ["spec"] = JsonNode.Parse(spec) };
        FieldManager.TrackUpdate(_live!, updated, By(manager));
        _live = updated;
    }

    private string? FieldsOf(string manager) => _live!["metadata"]!["managedFields"]!.AsArray()
        .SingleOrDefault(e => (string?)e!["manager"] == manager)?["fieldsV1"]!.ToJsonString();

    private FieldWrite By(string manager) => new() { Schema = _schema, Manager = manager, ApiVersion = "a.io/v1", Now = default };
}
