using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Api.Tests.Apply;

/// <summary>The field <c>spec.v1</c> is named <c>spec.v2</c> in the other version, and only v2 has <c>spec.new</c>.</summary>
public sealed class OtherVersionsTests
{
    private static readonly SchemaNode Schema = OpenApiSchemaReader.ReadKind(
        JsonElement.Parse("""{"properties":{"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}"""),
        new ApiKindAttribute("", "v1", "A"), "");

    private JsonObject _live = Object("v1", "{}");

    [Fact]
    public async Task Replacing_an_unknown_object_conflicts_with_the_owner_of_its_members()
    {
        await ApplyAsync("a", "v1", """{"any":{"member":1}}""");
        Assert.Equal(409, (await Assert.ThrowsAsync<StatusException>(() => ApplyAsync("b", "v1", """{"any":5}"""))).Code);
    }

    [Fact]
    public async Task A_field_that_is_owned_under_another_name_conflicts()
    {
        await ApplyAsync("a", "v1", """{"v1":1}""");
        Assert.Equal(409, (await Assert.ThrowsAsync<StatusException>(() => ApplyAsync("b", "v2", """{"v2":2}"""))).Code);
        await ApplyAsync("b", "v2", """{"v2":2}""", force: true);
        Assert.DoesNotContain("f:v1", _live.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_field_is_removed_when_no_version_of_it_has_an_owner()
    {
        await ApplyAsync("a", "v1", """{"v1":1}""");
        await ApplyAsync("b", "v2", """{"v2":1}""");
        Assert.Equal("""{"x":1,"v1":1}""", await ApplyAsync("a", "v1", """{"x":1}"""));
        Assert.Equal("""{"x":1,"y":1}""", await ApplyAsync("b", "v1", """{"y":1}"""));
    }

    [Fact]
    public async Task A_field_that_the_other_version_lacks_is_kept()
    {
        await ApplyAsync("a", "v1", """{"v1":1}""");
        _live = Convert(_live, "v2");
        _live["spec"]!["new"] = 1;
        Assert.Equal("""{"x":1,"new":1}""", await ApplyAsync("a", "v2", """{"x":1}"""));
    }

    [Theory]
    [InlineData("v1", "v1")]
    [InlineData("v1", "v2")]
    [InlineData("v2", "v1")]
    public async Task An_object_that_has_an_owner_stays_when_it_becomes_empty(string ofOwner, string ofOther)
    {
        await ApplyAsync("owner", ofOwner, """{"on":{}}""");
        await ApplyAsync("other", ofOther, """{"on":{"a":1},"off":{"a":1}}""");
        Assert.Equal("""{"x":1,"on":{}}""", await ApplyAsync("other", ofOther, """{"x":1}"""));
    }

    [Fact]
    public void An_applier_can_empty_an_object_of_its_own()
    {
        var write = new FieldWrite { Schema = Schema, Manager = "a", ApiVersion = "v1", Now = default };
        _live = FieldManager.Apply(null, Object("v1", """{"on":{"a":1}}"""), write, force: false);
        _live = FieldManager.Apply(_live, Object("v1", """{"on":{}}"""), write, force: false);
        Assert.Equal("""{"on":{}}""", _live["spec"]!.ToJsonString());
    }

    private async Task<string> ApplyAsync(string manager, string version, string spec, bool force = false)
    {
        var write = new FieldWrite { Schema = Schema, Manager = manager, ApiVersion = version, Now = default };
        var versions = new OtherVersions(_ => Schema, (obj, to) => Task.FromResult(Convert(obj, to)));
        _live = await FieldManager.ApplyAsync(Convert(_live, version), Object(version, spec), write, force, versions);
        return new JsonObject(_live["spec"]!.AsObject().OrderBy(m => m.Key.Length)
            .Select(m => KeyValuePair.Create(m.Key, m.Value?.DeepClone()))).ToJsonString();
    }

    private static JsonObject Object(string version, string spec) =>
        JsonNode.Parse($$"""{"apiVersion":"{{version}}","kind":"A","metadata":{},"spec":{{spec}} }""")!.AsObject();

    private static JsonObject Convert(JsonObject obj, string version)
    {
        var copy = obj.DeepClone().AsObject();
        if (copy["spec"] is JsonObject spec && spec[(string)copy["apiVersion"]!] is { } value && spec.Remove((string)copy["apiVersion"]!))
            spec[version] = value;
        if (version == "v1") copy["spec"]?.AsObject().Remove("new");
        copy["apiVersion"] = version;
        return copy;
    }
}
