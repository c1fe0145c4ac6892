using System.Text.Json;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

/// <summary>A schema in a place where JSON Schema also allows another value: a boolean for <c>additionalProperties</c>, a list for
/// <c>items</c>.</summary>
/// <param name="Schema">Null if it is another value.</param>
/// <param name="Value">The other value.</param>
public sealed record SchemaOrValue(JSONSchemaProps? Schema, JsonElement Value = default)
{
    public bool IsTrue => Value.ValueKind == JsonValueKind.True;
}
