using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>A default has to fit the schema of its own field, or no object could be written without an explicit value.</summary>
internal static class DefaultRules
{
    /// <param name="node">A structural schema.</param>
    /// <param name="budget">Of the definition. Each default is checked with all defaults below it.</param>
    public static void Check(SchemaNode node, FieldPath path, SchemaBudget budget, FieldErrors errors)
    {
        foreach (SchemaField field in node.Fields.Where(f => f.Node.IsStructural))
        {
            FieldPath at = path.Child("properties").Key(field.Name);
            if (field.Default is { } value && !budget.IsExceeded)
                CheckDefault(value, field.Node, at.Child("default"), budget, errors);
            Check(field.Node, at, budget, errors);
        }
        if (node.Element is not { IsStructural: true, Document: not null } element)
            return;
        FieldPath inner = path.Child(node.Type == SchemaType.List ? "items" : "additionalProperties");
        if (node.Type == SchemaType.List && element.Default is { } item && !budget.IsExceeded) // Kubernetes checks no default of a map
            CheckDefault(item, element, inner.Child("default"), budget, errors);
        Check(element, inner, budget, errors);
    }

    private static void CheckDefault(JsonNode value, SchemaNode schema, FieldPath path, SchemaBudget budget, FieldErrors errors)
    {
        JsonNode complete = value.DeepClone();
        if (Pruner.Prune(complete, schema) > 0)
            errors.Invalid(path, value, "must not have unknown fields");
        Defaulter.Apply(complete, schema, budget);
        IReadOnlyList<FieldError> found = SchemaValidator.Validate(complete, schema, path, budget);
        if (budget.IsExceeded)
            errors.Forbidden(path, "the defaults of the definition are too large together, with the defaults inside them");
        else
            errors.AddRange(found);
    }
}
