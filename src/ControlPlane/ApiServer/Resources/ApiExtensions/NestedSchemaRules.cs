using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>What may stand below allOf, anyOf, oneOf and not: restrictions of values that the schema around them describes.</summary>
internal sealed class NestedSchemaRules(DefinitionBudget budget, FieldErrors errors)
{
    private readonly SchemaKeywords _keywords = new(budget, errors);

    /// <param name="schema">Its allOf, anyOf, oneOf and not are checked.</param>
    /// <param name="around">The structural schema of the same value, which has to describe all members that they name. Kubernetes
    /// demands that only at the root, so it is null elsewhere.</param>
    public void CheckAll(JSONSchemaProps schema, JSONSchemaProps? around, FieldPath path, FieldPath aroundPath)
    {
        CheckEach(schema.AllOf, "allOf");
        if (!IsIntOrString(schema.AnyOf))
            CheckEach(schema.AnyOf, "anyOf");
        CheckEach(schema.OneOf, "oneOf");
        if (schema.Not is { } not)
            Check(not, around, path.Child("not"), aroundPath);

        void CheckEach(IReadOnlyList<JSONSchemaProps>? parts, string name)
        {
            for (int i = 0; i < (parts?.Count ?? 0); i++)
                Check(parts![i], around, path.Child(name).Index(i), aroundPath);
        }
    }

    private void Check(JSONSchemaProps part, JSONSchemaProps? around, FieldPath path, FieldPath aroundPath)
    {
        _keywords.Check(part, path);
        CheckStructure(part, path);
        foreach (var (name, property) in part.Properties ?? new Dictionary<string, JSONSchemaProps>())
        {
            FieldPath at = path.Child("properties").Key(name);
            FieldPath expected = aroundPath.Child("properties").Key(name);
            JSONSchemaProps? described = around?.Properties?.GetValueOrDefault(name) ?? around?.AdditionalProperties?.Schema;
            if (name == "metadata")
                errors.Forbidden(at, "must not be specified in a nested context");
            else if (around is null || described is not null)
                Check(property, described, at, expected);
            else
                errors.Required(expected, $"because it is defined in {at}");
        }
        if (part.Items?.Schema is { } items)
        {
            if (around is null or { Items.Schema: not null })
                Check(items, around?.Items?.Schema, path.Child("items"), aroundPath.Child("items"));
            else
                errors.Required(aroundPath.Child("items"), $"because it is defined in {path.Child("items")}");
        }
        CheckAll(part, around, path, aroundPath);
    }

    private void CheckStructure(JSONSchemaProps part, FieldPath path)
    {
        (string Name, bool IsSet, string State)[] members =
        [
            ("type", !string.IsNullOrEmpty(part.Type), "empty"),
            ("title", !string.IsNullOrEmpty(part.Title), "empty"),
            ("description", !string.IsNullOrEmpty(part.Description), "empty"),
            ("additionalProperties", part.AdditionalProperties is not null, "undefined"),
            ("default", part.Default is not null, "undefined"),
            ("nullable", part.Nullable == true, "false"),
            ("x-kubernetes-preserve-unknown-fields", part.PreserveUnknownFields == true, "false"),
            ("x-kubernetes-embedded-resource", part.EmbeddedResource == true, "false"),
            ("x-kubernetes-int-or-string", part.IntOrString == true, "false"),
            ("x-kubernetes-list-map-keys", part.ListMapKeys is { Count: > 0 }, "empty"),
            ("x-kubernetes-list-type", part.ListType is not null, "undefined"),
            ("x-kubernetes-map-type", part.MapType is not null, "undefined"),
            ("x-kubernetes-validations", part.Validations is { Count: > 0 }, "empty"),
        ];
        foreach (var (name, _, state) in members.Where(m => m.IsSet))
            errors.Forbidden(path.Child(name), $"must be {state} to be structural");
    }

    /// <summary>The one place where types are repeated, for clients that do not know x-kubernetes-int-or-string.</summary>
    private static bool IsIntOrString(IReadOnlyList<JSONSchemaProps>? anyOf) =>
        anyOf is [{ Type: "integer" }, { Type: "string" }] && anyOf.All(p => p with { Type = null } == new JSONSchemaProps());
}
