using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Writes the schema's defaults where members are absent. In a record an empty string counts as absent, unless it is
/// <see cref="Zero.Kept"/>. Absent objects are not created for the sake of defaults inside them.</summary>
public sealed class Defaulter
{
    private readonly SchemaBudget _budget;
    private long _bytes = ApiLimits.ObjectBytes;
    private bool _filled;

    private Defaulter(SchemaBudget budget) => _budget = budget;

    /// <summary>A small object with many empty parts can have huge defaults. They end when the object is larger than any may be, so a new
    /// one is refused; one that was stored under another schema stays readable.</summary>
    /// <param name="budget">Each field takes a step, and so does each byte that is written. Null allows as many steps as any object takes
    /// that can be validated.</param>
    /// <returns>Whether anything was written.</returns>
    public static bool Apply(JsonNode? document, SchemaNode schema, SchemaBudget? budget = null)
    {
        if (!schema.HasDefaults) return false;
        var run = new Defaulter(budget ?? new SchemaBudget(SchemaBudget.MostSteps + ApiLimits.ObjectBytes));
        run.Fill(document, schema);
        return run._filled;
    }

    private void Fill(JsonNode? node, SchemaNode schema)
    {
        switch (node)
        {
            case JsonObject obj when schema.Type == SchemaType.Object:
                FillObject(obj, schema);
                break;
            case JsonObject map when schema.Type == SchemaType.Map:
                foreach (var (_, value) in map) Fill(value, schema.Element!);
                break;
            case JsonArray list when schema.Type == SchemaType.List:
                foreach (var element in list) Fill(element, schema.Element!);
                break;
        }
    }

    private void FillObject(JsonObject obj, SchemaNode schema)
    {
        foreach (var field in schema.DefaultedFields)
        {
            if (_bytes < 0 || !_budget.Spend(1)) return;
            if (field.Default is { } value && IsAbsent(obj, field))
            {
                obj[field.Name] = value.DeepClone();
                _bytes -= field.DefaultBytes;
                _budget.Spend(field.DefaultBytes);
                _filled = true;
            }

            if (field.Node is { IsContainer: true, HasDefaults: true } && obj[field.Name] is { } child) Fill(child, field.Node);
        }
    }

    private static bool IsAbsent(JsonObject obj, SchemaField field) => field.Node.IsStructural
        ? !obj.ContainsKey(field.Name)
        : obj[field.Name] is not { } value || (field.Zero != Zero.Kept && ZeroValues.IsEmptyString(value));
}
