using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>Checks the keywords of one schema, without those below it.</summary>
internal sealed class SchemaKeywords(DefinitionBudget budget, FieldErrors errors)
{
    /// <summary>Each is looked up in every element of a list, several times for each write. Kubernetes has no limit.</summary>
    private const int LongestListKeys = 1024;

    private static readonly string[] Types = ["array", "boolean", "integer", "number", "object", "string"];

    public void Check(JSONSchemaProps schema, FieldPath path)
    {
        CheckUnsupported(schema, path);
        if (schema.Type == "null")
            errors.Forbidden(path.Child("type"), "type cannot be set to null, use nullable as an alternative");
        else if (schema.Type is { Length: > 0 } type && !Types.Contains(type))
            errors.NotSupported(path.Child("type"), type, Types);
        if (schema.UniqueItems == true)
        {
            errors.Forbidden(path.Child("uniqueItems"),
                "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
        }
        if (schema.PreserveUnknownFields == false)
            errors.Invalid(path.Child("x-kubernetes-preserve-unknown-fields"), false, "must be true or undefined");
        if (schema.Pattern is { Length: > 0 } pattern && budget.Patterns.Complaint(pattern) is { } complaint)
            errors.Invalid(path.Child("pattern"), pattern, $"must be a valid regular expression, but isn't: {complaint}");
        if (schema.Validations is { Count: > 0 } rules && !budget.TryAdd(rules))
        {
            errors.Forbidden(path.Child("x-kubernetes-validations"),
                $"all rules of a definition together must have at most {CelLimits.DefinitionLength} characters");
        }
        CheckMapType(schema, path);
        CheckListType(schema, path);
        if (schema is { ListMapKeys.Count: > 0, ListType: not "map" })
            Require(schema.ListType, path.Child("x-kubernetes-list-type"), "must be map if x-kubernetes-list-map-keys is non-empty");
    }

    private void CheckUnsupported(JSONSchemaProps schema, FieldPath path)
    {
        (string Name, bool IsSet)[] members =
        [
            ("id", !string.IsNullOrEmpty(schema.Id)),
            ("$schema", !string.IsNullOrEmpty(schema.SchemaUri)),
            ("$ref", schema.Ref is not null),
            ("additionalItems", schema.AdditionalItems is not null),
            ("patternProperties", schema.PatternProperties is { Count: > 0 }),
            ("definitions", schema.Definitions is { Count: > 0 }),
            ("dependencies", schema.Dependencies is { Count: > 0 }),
        ];
        foreach (var (name, _) in members.Where(m => m.IsSet))
            errors.Forbidden(path.Child(name), $"{name} is not supported");
        if (schema.Items is { Schema: null })
            errors.Forbidden(path.Child("items"), "items must be a schema object and not an array");
    }

    private void CheckMapType(JSONSchemaProps schema, FieldPath path)
    {
        if (schema.MapType is not { } map)
            return;
        RequireType(schema, "object", path, "must be object if x-kubernetes-map-type is specified");
        if (map is not ("atomic" or "granular"))
            errors.NotSupported(path.Child("x-kubernetes-map-type"), map, "atomic", "granular");
    }

    private void CheckListType(JSONSchemaProps schema, FieldPath path)
    {
        FieldPath type = path.Child("x-kubernetes-list-type");
        if (schema.ListType is not { } list)
            return;
        RequireType(schema, "array", path, "must be array if x-kubernetes-list-type is specified");
        if (list is not ("atomic" or "set" or "map"))
            errors.NotSupported(type, list, "atomic", "set", "map");
        if (list is "set" or "map" && schema.Items?.Schema?.Nullable == true)
            errors.Forbidden(path.Child("items").Child("nullable"), $"cannot be nullable when x-kubernetes-list-type is {list}");
        if (list == "set")
            CheckSet(schema.Items?.Schema, path.Child("items"));
        if (list == "map")
            CheckKeys(schema, path);
    }

    /// <summary>An element of a set is known by its whole value, so it must not be merged.</summary>
    private void CheckSet(JSONSchemaProps? item, FieldPath path)
    {
        if (item is { Type: "array" } && item.ListType is not (null or "atomic"))
            errors.Invalid(path.Child("x-kubernetes-list-type"), item.ListType, "must be atomic as item of a list with x-kubernetes-list-type=set");
        if (item is { Type: "object" } && item.MapType != "atomic")
            errors.Invalid(path.Child("x-kubernetes-map-type"), item.MapType, "must be atomic as item of a list with x-kubernetes-list-type=set");
    }

    private void CheckKeys(JSONSchemaProps schema, FieldPath path)
    {
        FieldPath keysPath = path.Child("x-kubernetes-list-map-keys");
        FieldPath itemPath = path.Child("items");
        IReadOnlyList<string> keys = schema.ListMapKeys ?? [];
        if (errors.TooMany(keysPath, keys.Count, OwnLimits.ListKeys))
            return;
        if (errors.IsStrict && keys.Sum(key => key.Length) > LongestListKeys)
            errors.Invalid(keysPath, keys, $"must not have more than {LongestListKeys} characters in total");
        if (keys.Count == 0)
            errors.Required(keysPath, "must not be empty if x-kubernetes-list-type is map");
        if (keys.Distinct(StringComparer.Ordinal).Count() < keys.Count)
            errors.Invalid(keysPath, keys, "must not contain duplicate entries");
        if (schema.Items?.Schema is not { } item)
        {
            errors.Required(itemPath, "must have a schema if x-kubernetes-list-type is map");
            return;
        }
        if (item.Type != "object")
        {
            errors.Invalid(itemPath.Child("type"), item.Type ?? "", "must be object if parent array's x-kubernetes-list-type is map");
            return;
        }
        foreach (string key in keys.Distinct(StringComparer.Ordinal))
        {
            if (item.Properties?.GetValueOrDefault(key) is { } property)
                CheckKey(property, item.Required?.Contains(key) == true, itemPath.Child("properties").Key(key));
            else
                errors.Invalid(keysPath, keys, "entries must all be names of item properties");
        }
    }

    private void CheckKey(JSONSchemaProps property, bool isRequired, FieldPath path)
    {
        if (property.Type is "array" or "object")
            errors.Invalid(path.Child("type"), property.Type, "must be a scalar type if parent array's x-kubernetes-list-type is map");
        if (!isRequired && property.Default is null)
        {
            errors.Required(path.Child("default"),
                "this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property");
        }
        if (property.Nullable == true)
            errors.Forbidden(path.Child("nullable"), "this property is in x-kubernetes-list-map-keys, so it cannot be nullable");
    }

    private void RequireType(JSONSchemaProps schema, string type, FieldPath path, string rule)
    {
        if (schema.Type != type)
            Require(schema.Type, path.Child("type"), rule);
    }

    private void Require(string? found, FieldPath path, string rule)
    {
        if (found is null)
            errors.Required(path, rule);
        else
            errors.Invalid(path, found, rule);
    }
}
