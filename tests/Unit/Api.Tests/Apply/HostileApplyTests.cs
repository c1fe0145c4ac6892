using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Api.Tests.Apply;

/// <summary>A long name must not be repeated in the message for each of many values.</summary>
public sealed class HostileApplyTests
{
    private static readonly string Long = new('a', 20_000);

    [Fact]
    public void Conflicts_below_a_long_key_are_reported_briefly()
    {
        static JsonObject PodWith(string value) => JsonNode.Parse($$$"""
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"containers":[{"name":"{{{Long}}}",
             "env":[{{{string.Join(',', Enumerable.Range(0, 1000).Select(i => $$"""{"name":"e{{i}}","value":"{{value}}"}"""))}}}]}]}}
            """)!.AsObject();
        var write = new FieldWrite { Schema = BuiltInResources.Of<Pod>().Schema!, Manager = "x", ApiVersion = "v1", Now = default };
        var live = FieldManager.Apply(null, PodWith("1"), write, force: false);

        var conflict = Assert.Throws<StatusException>(() => FieldManager.Apply(live, PodWith("2"), write with { Manager = "y" }, false));

        Assert.InRange(conflict.Message.Length, 1, 100_000);
    }

    [Fact]
    public void Atomic_values_below_a_long_key_are_reported_briefly()
    {
        var schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse("""{"type":"object","x-kubernetes-preserve-unknown-fields":true}"""),
            new ApiKindAttribute("a.io", "v1", "A"), "");
        var lists = new JsonObject();
        for (var i = 0; i < 1000; i++) lists[$"l{i}"] = new JsonArray();

        var error = Assert.Throws<PatchException>(() => FieldOverlay.Apply([], new JsonObject { [Long] = lists }, schema));

        Assert.InRange(error.Message.Length, 1, 100_000);
    }

    [Fact]
    public void Bad_values_of_a_long_key_are_reported_briefly()
    {
        var error = Assert.Throws<FormatException>(() => Requirement.Create(Long, SelectorOperator.In, [.. Enumerable.Repeat("-", 1000)]));
        Assert.InRange(error.Message.Length, 1, 11 * Long.Length);
    }
}
