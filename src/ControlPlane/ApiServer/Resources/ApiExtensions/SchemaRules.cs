using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>Checks that a schema is structural: the type of every value is known from its place, and what stands below allOf, anyOf, oneOf
/// and not only restricts values (<see cref="NestedSchemaRules"/>). Pruning and defaulting rely on it.</summary>
internal sealed class SchemaRules(DefinitionBudget budget, FieldErrors errors)
{
    private static readonly string[] AllowedWithStatus = ["Description", "Type", "Format", "Title", "Maximum", "ExclusiveMaximum", "Minimum",
        "ExclusiveMinimum", "MaxLength", "MinLength", "Pattern", "MaxItems", "MinItems", "UniqueItems", "MultipleOf", "Required", "Items",
        "Properties", "ExternalDocs", "Example", "XPreserveUnknownFields", "XValidations"];

    private readonly SchemaKeywords _keywords = new(budget, errors);
    private readonly NestedSchemaRules _nested = new(budget, errors);

    private enum Place
    {
        Root,
        Field,
        Item,
    }

    /// <param name="hasStatus">The version has the subresource status, whose schema is taken from the properties.</param>
    public void CheckRoot(JSONSchemaProps schema, FieldPath path, bool hasStatus)
    {
        if (hasStatus && (schema.AllOf ?? schema.AnyOf ?? schema.OneOf ?? (object?)schema.Not ?? schema.AdditionalProperties
            ?? schema.Enum ?? (object?)schema.Default ?? schema.EmbeddedResource ?? schema.IntOrString
            ?? (object?)schema.MaxProperties ?? schema.MinProperties) is not null)
        {
            errors.Invalid(path, schema.Type ?? "",
                $"only [{string.Join(' ', AllowedWithStatus)}] fields are allowed at the root of the schema if the status subresource is enabled");
        }
        if (hasStatus && schema.Type is not (null or "object"))
        {
            errors.Invalid(path.Child("type"), schema.Type,
                "only \"object\" is allowed as the type at the root of the schema if the status subresource is enabled");
        }
        if (schema.Nullable == true)
            errors.Forbidden(path.Child("nullable"), "nullable cannot be true at the root");
        Check(schema, path, Place.Root);
    }

    private void Check(JSONSchemaProps schema, FieldPath path, Place place)
    {
        CheckType(schema, path, place);
        CheckBelow(schema, path, place);
        _keywords.Check(schema, path);
        CheckEmbedded(schema, path);
        if (place == Place.Root || schema.EmbeddedResource == true)
            CheckObjectMembers(schema, path, place);
        _nested.CheckAll(schema, place == Place.Root ? schema : null, path, path);
    }

    private void CheckBelow(JSONSchemaProps schema, FieldPath path, Place place)
    {
        foreach (var (name, property) in schema.Properties ?? new Dictionary<string, JSONSchemaProps>())
        {
            // Metadata has a schema of its own: only names can be restricted.
            if (place != Place.Root || name != "metadata")
                Check(property, path.Child("properties").Key(name), Place.Field);
        }
        if (schema.Items?.Schema is { } items)
            Check(items, path.Child("items"), Place.Item);
        if (schema.AdditionalProperties is not { } additional)
            return;
        FieldPath at = path.Child("additionalProperties");
        if (place == Place.Root)
            errors.Forbidden(at, "must not be used at the root");
        else if (schema.Properties is { Count: > 0 } && !additional.IsTrue)
            errors.Forbidden(at, "additionalProperties and properties are mutual exclusive");
        else if (additional.Schema is { } values)
            Check(values, at, Place.Field);
        else if (additional.Value.ValueKind is not (JsonValueKind.True or JsonValueKind.False))
            errors.Forbidden(at, "must be a boolean or a schema");
    }

    private void CheckType(JSONSchemaProps schema, FieldPath path, Place place)
    {
        FieldPath type = path.Child("type");
        if (schema.EmbeddedResource == true && schema.Type != "object")
        {
            RequireType(schema.Type, type, "must be object if x-kubernetes-embedded-resource is true");
        }
        else if (string.IsNullOrEmpty(schema.Type))
        {
            if (schema.IntOrString == true || schema.PreserveUnknownFields == true)
                return;
            errors.Required(type, place switch
            {
                Place.Root => "must not be empty at the root",
                Place.Item => "must not be empty for specified array items",
                _ => "must not be empty for specified object fields",
            });
        }
        else if (place == Place.Root && schema.Type != "object")
        {
            errors.Invalid(type, schema.Type, "must be object at the root");
        }
        else if (schema.Type == "array" && schema.Items is null)
        {
            errors.Required(path.Child("items"), "must be specified");
        }
    }

    private void CheckEmbedded(JSONSchemaProps schema, FieldPath path)
    {
        if (schema.IntOrString == true && schema.PreserveUnknownFields == true)
        {
            errors.Invalid(path.Child("x-kubernetes-preserve-unknown-fields"), true,
                "must be false if x-kubernetes-int-or-string is true");
        }
        if (schema.EmbeddedResource != true)
            return;
        if (schema.IntOrString == true)
            errors.Invalid(path.Child("x-kubernetes-embedded-resource"), true, "must be false if x-kubernetes-int-or-string is true");
        if (schema.AdditionalProperties is not null)
            errors.Forbidden(path.Child("additionalProperties"), "must not be used if x-kubernetes-embedded-resource is set");
        if (schema.PreserveUnknownFields != true && schema.Properties is not { Count: > 0 })
        {
            errors.Required(path.Child("properties"),
                "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields");
        }
    }

    /// <summary>Every object has apiVersion, kind and metadata, whatever its schema says.</summary>
    private void CheckObjectMembers(JSONSchemaProps schema, FieldPath path, Place place)
    {
        FieldPath properties = path.Child("properties");
        foreach (string name in (ReadOnlySpan<string>)["apiVersion", "kind"])
        {
            if (schema.Properties?.GetValueOrDefault(name) is { } text && text.Type != "string")
                errors.Invalid(properties.Key(name).Child("type"), text.Type, "must be string");
        }
        if (schema.Properties?.GetValueOrDefault("metadata") is not { } metadata)
            return;
        if (metadata.Type != "object")
            errors.Invalid(properties.Key("metadata").Child("type"), metadata.Type, "must be object");
        if (place == Place.Root && !RestrictsOnlyNames(metadata))
        {
            errors.Forbidden(properties.Key("metadata"),
                "must not specify anything other than name and generateName, but metadata is implicitly specified");
        }
        if (place != Place.Root) // elsewhere, metadata is checked like any other property
            return;
        foreach (var (name, property) in metadata.Properties ?? new Dictionary<string, JSONSchemaProps>())
            Check(property, properties.Key("metadata").Child("properties").Key(name), Place.Field);
    }

    private static bool RestrictsOnlyNames(JSONSchemaProps metadata) =>
        (metadata.Properties ?? new Dictionary<string, JSONSchemaProps>()).All(p => p.Key is "name" or "generateName")
            && metadata with { Type = null, Properties = null, Description = null } == new JSONSchemaProps();

    private void RequireType(string? type, FieldPath path, string rule)
    {
        if (string.IsNullOrEmpty(type))
            errors.Required(path, rule);
        else
            errors.Invalid(path, type, rule);
    }
}
