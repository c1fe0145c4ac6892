using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>The checks a schema can express on a decoded and defaulted document: required members, types and rules for values. What else a
/// kind demands is up to its strategy. The root's <c>metadata</c> has rules of its own and is left alone, and so is the <c>status</c> of
/// built-in kinds: components write it that may not know every member yet.</summary>
public static class SchemaValidator
{
    public static IReadOnlyList<FieldError> Validate(JsonObject document, SchemaNode schema, SchemaBudget? budget = null)
    {
        var errors = new SchemaErrors(budget);
        if (schema.IsStructural) return new StructuralCheck(errors).Run(document, schema, FieldPath.Root);
        foreach (var field in schema.Fields)
        {
            if (field.Name is "metadata" or "apiVersion" or "kind" or "status") continue;
            CheckField(document, field, FieldPath.Root, errors);
        }

        return errors.Found;
    }

    /// <summary>The same for a changed object. In custom resources, values that were there before are accepted as they are, so that objects
    /// remain changeable when their schema becomes stricter.</summary>
    public static IReadOnlyList<FieldError> ValidateUpdate(JsonObject document, JsonObject old, SchemaNode schema,
        SchemaBudget? budget = null)
    {
        if (!schema.IsStructural) return Validate(document, schema, budget);
        var errors = new StructuralCheck(new(budget), new UnchangedValues(document, old, schema)).Run(document, schema, FieldPath.Root);

        // As in Kubernetes, the uniqueness of list elements is not checked if the old object already violates it.
        return errors.Any(IsDuplicate) && Validate(old, schema, budget).Any(IsDuplicate) ? [.. errors.Where(e => !IsDuplicate(e))] : errors;

        static bool IsDuplicate(FieldError error) => error.Type == FieldErrorType.Duplicate;
    }

    /// <summary>Checks the status of a built-in kind, for kinds whose status is as strict as their spec.</summary>
    public static IReadOnlyList<FieldError> ValidateStatus(JsonObject document, SchemaNode schema) =>
        Validate(document["status"], schema.Find("status")!.Node, FieldPath.Of("status"));

    /// <summary>Checks a value and everything below it.</summary>
    /// <param name="budget">Null gives the value a budget of its own.</param>
    public static IReadOnlyList<FieldError> Validate(JsonNode? value, SchemaNode schema, FieldPath path, SchemaBudget? budget = null)
    {
        if (schema.IsStructural) return new StructuralCheck(new SchemaErrors(budget, path)).Run(value, schema, path);
        var errors = new SchemaErrors(budget);
        CheckValue(value, schema, path, errors);
        return errors.Found;
    }

    private static void CheckValue(JsonNode? value, SchemaNode schema, FieldPath path, SchemaErrors errors)
    {
        if (!errors.Spend(1) || value is null) return;
        if (schema.Rules is { } rules) ValueChecks.Check(value, rules, path, errors);
        switch (value)
        {
            case JsonObject obj when schema.FieldSpan.Length > 0:
                if (errors.Spend(obj.Count)) CheckFields(obj, schema, path, errors);
                break;
            case JsonObject map when schema is { Type: SchemaType.Map, Element: { } element } && HasChecks(element):
                foreach (var (key, item) in map) CheckValue(item, element, path.Key(key), errors);
                break;
            case JsonArray list when schema.Element is { } element && HasChecks(element):
                for (var i = 0; i < list.Count; i++) CheckValue(list[i], element, path.Index(i), errors);
                break;
        }
    }

    private static bool HasChecks(SchemaNode schema) => schema.IsContainer || schema.Rules is not null;

    /// <summary>Errors are in the order of the schema. A record has few of its fields, so the absent ones are not looked up.</summary>
    private static void CheckFields(JsonObject obj, SchemaNode schema, FieldPath path, SchemaErrors errors)
    {
        var fields = schema.FieldSpan;
        Span<bool> isPresent = stackalloc bool[fields.Length];
        for (var i = 0; i < obj.Count; i++)
        {
            if (schema.Find(obj.GetAt(i).Key) is { } field) isPresent[field.Position] = true;
        }

        for (var i = 0; i < fields.Length; i++)
        {
            if (isPresent[i] || fields[i].Required) CheckField(obj, fields[i], path, errors);
        }
    }

    /// <summary>Checks a member of a record.</summary>
    internal static void CheckField(JsonObject obj, SchemaField field, FieldPath path, SchemaErrors errors)
    {
        var value = obj[field.Name];
        if (value is null)
        {
            if (field.Required && (field.Zero != Zero.Null || field.Node.Type != SchemaType.List))
                errors.Add(FieldError.Required(path.Child(field.Name)));
            return;
        }

        if (field.Zero is not (Zero.Kept or Zero.Implied) && IsEmptyText(value, field.Node))
        {
            // A required string must say something, except where it is free text beside a name ("value").
            if (field.Required && field.Name != "value") errors.Add(FieldError.Required(path.Child(field.Name)));
        }
        else if (HasChecks(field.Node))
        {
            CheckValue(value, field.Node, path.Child(field.Name), errors);
        }
    }

    // In a record an empty string is the same as none, unless the member says otherwise.
    private static bool IsEmptyText(JsonNode? value, SchemaNode schema) =>
        schema.Type == SchemaType.String && JsonScalars.IsEmptyText(value);
}
