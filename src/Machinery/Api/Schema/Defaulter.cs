using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Writes the schema's defaults where members are absent. In a record an empty string counts as absent, unless it is
/// <see cref="Zero.Kept"/>. Absent objects are not created for the sake of defaults inside them.</summary>
public sealed class Defaulter
{
    private readonly SchemaBudget _budget;
    private readonly bool _isTrial;
    private long _bytes = ApiLimits.ObjectBytes;
    private bool _filled;

    private Defaulter(SchemaBudget? budget) =>
        (_budget, _isTrial) = (budget ?? new SchemaBudget(SchemaBudget.MostSteps + ApiLimits.ObjectBytes), budget is not null);

    /// <summary>A small object with many empty parts can have huge defaults. They end when the object is larger than any may be, so a new
    /// one is refused; one that was stored under another schema stays readable.</summary>
    /// <param name="budget">Each field takes a step, and so does each byte that is written. Null allows as many steps as any object takes
    /// that can be validated.</param>
    /// <returns>Whether anything was written.</returns>
    public static bool Apply(JsonNode? document, SchemaNode schema, SchemaBudget? budget = null)
    {
        if (!schema.HasDefaults) return false;
        var run = new Defaulter(budget);
        run.Fill(document, schema);
        return run._filled;
    }

    /// <summary>The largest number of values that defaults can add for one value below a list or map.</summary>
    /// <param name="schema">Must be structural, because the schema of a built-in kind can be recursive.</param>
    internal static long GrowthOf(SchemaNode schema, bool isRepeated = false)
    {
        if (!schema.HasDefaults) return 0;
        if (schema.Element is { } element) return Math.Max(ValuesOf(element.Default, element), GrowthOf(element, isRepeated: true));
        var own = isRepeated ? schema.DefaultedFields.Sum(field => ValuesOf(field.Default, field.Node)) : 0;
        return schema.DefaultedFields.Select(field => GrowthOf(field.Node, isRepeated)).Append(own).Max();
    }

    /// <summary>The number of values added by defaults outside lists and maps. The schema must be structural.</summary>
    internal static long UnrepeatedValuesOf(SchemaNode schema) => schema.DefaultedFields.Sum(field => UnrepeatedValuesOf(field.Node)
        + (field.Default is { } value ? JsonExtent.Of(value).Values + ItemDefaultsIn(value, field.Node) : 0));

    /// <summary>A default can contain lists or maps whose items receive defaults of their own.</summary>
    private static long ItemDefaultsIn(JsonNode? value, SchemaNode schema) => value switch
    {
        not null when schema.Element is not null => (JsonExtent.Of(value).Values - 1) * GrowthOf(schema),
        JsonObject obj => schema.DefaultedFields.Sum(field => ItemDefaultsIn(obj[field.Name], field.Node)),
        _ => 0,
    };

    private static long ValuesOf(JsonNode? value, SchemaNode schema) =>
        value is null ? 0 : JsonExtent.Of(value).Values + schema.DefaultedFields.Sum(field => ValuesOf(field.Default, field.Node));

    private void Fill(JsonNode? node, SchemaNode schema)
    {
        switch (node)
        {
            case JsonObject obj when schema.Shape == SchemaType.Object:
                FillObject(obj, schema);
                break;
            case JsonObject map when schema.Shape == SchemaType.Map:
                for (var i = 0; i < map.Count; i++)
                    if (FillElement(map.GetAt(i).Value, schema.Element!) is { } value) map.SetAt(i, value);
                break;
            case JsonArray list when schema.Shape == SchemaType.List:
                for (var i = 0; i < list.Count; i++)
                    if (FillElement(list[i], schema.Element!) is { } value) list[i] = value;
                break;
        }
    }

    private void FillObject(JsonObject obj, SchemaNode schema)
    {
        foreach (var field in schema.DefaultedFields)
        {
            if (_bytes < 0 || !_budget.Spend(1)) return;
            if (field.Default is { } value && IsAbsent(obj, field) && Copy(value, field.DefaultBytes) is { } copy) obj[field.Name] = copy;
            if (field.Node is { IsContainer: true, HasDefaults: true } && obj[field.Name] is { } child) Fill(child, field.Node);
        }
    }

    /// <returns>What replaces the element, if it is a null that is not allowed.</returns>
    private JsonNode? FillElement(JsonNode? element, SchemaNode schema)
    {
        var added = element is null && schema is { IsNullable: false, Default: { } value } && _bytes >= 0 && _budget.Spend(1)
            ? Copy(value, JsonExtent.Of(value).Bytes)
            : null;
        Fill(element ?? added, schema);
        return added;
    }

    /// <returns>Null if the budget is exceeded. Without a caller's budget, a default that makes the object too large is still
    /// copied, so that the size check rejects the object.</returns>
    private JsonNode? Copy(JsonNode value, long bytes)
    {
        _bytes -= bytes;
        if (!_budget.Spend(bytes) && (_isTrial || _bytes >= 0)) return null;
        _filled = true;
        return value.DeepClone();
    }

    private static bool IsAbsent(JsonObject obj, SchemaField field) => field.Node.IsStructural
        ? !obj.ContainsKey(field.Name)
        : obj[field.Name] is not { } value || (field.Zero != Zero.Kept && JsonScalars.IsEmptyText(value));
}
