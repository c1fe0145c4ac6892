using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Api.Tests.Schema;

/// <summary>The names in a schema can be much longer than the items that are checked against it.</summary>
public sealed class LongSchemaNameTests
{
    [Fact]
    public void The_names_of_keys_are_not_copied_for_each_item()
    {
        var (obj, schema) = Items(ApiLimits.KeyLength, """
            "x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k","LONG"],
            "items":{"type":"object","properties":{"k":{"type":"integer"},"LONG":{"type":"integer"}}}
            """);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Empty(SchemaValidator.Validate(obj, schema));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4_000_000);
    }

    [Fact]
    public void Looking_up_a_long_name_is_counted()
    {
        var (obj, schema) = Items(1_000_000, """ "items":{"type":"object","required":["LONG"]} """);
        var budget = new SchemaBudget();
        SchemaValidator.Validate(obj, schema, budget);
        Assert.True(budget.IsExceeded);
    }

    [Theory]
    [InlineData(100, null)]
    [InlineData(1000, "key field \"d\" (and the defaults of its omitted keys exceed 256 bytes)")]
    public void Only_a_short_default_is_repeated_in_the_key_of_each_applied_item(int length, string? omitted)
    {
        var (obj, schema) = Items(length, """
            "x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k","d"],
            "items":{"type":"object","properties":{"k":{"type":"integer"},"d":{"type":"string","default":"LONG"}}}
            """);
        var error = (FormatException?)Record.Exception(() => FieldSetBuilder.Of(obj, schema));
        Assert.Equal(omitted, error?.Message.Split(" omits ")[^1]);
    }

    private static (JsonObject, SchemaNode) Items(int nameLength, string list)
    {
        var json = $$"""{"type":"object","properties":{"l":{"type":"array",{{list}} } } }"""
            .Replace("LONG", new string('m', nameLength), StringComparison.Ordinal);
        var items = new JsonArray([.. Enumerable.Range(0, 1000).Select(i => new JsonObject { ["k"] = i })]);
        return (new JsonObject { ["l"] = items }, OpenApiSchemaReader.ReadKind(JsonElement.Parse(json), new("", "v1", "Any"), ""));
    }
}
