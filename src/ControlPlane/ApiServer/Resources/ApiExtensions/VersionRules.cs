using System.Text;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>What one version of a definition has to fulfil: name, warning, subresources, columns and selectable fields.</summary>
internal static class VersionRules
{
    private const int MostSelectableFields = 8;
    private const int LongestWarning = 256;
    private const string NoDot = "must be a simple json path starting with .";

    private static readonly ApiKindAttribute AnyKind = new("", "v1", "Any");
    private static readonly string[] ColumnTypes = ["boolean", "date", "integer", "number", "string"];
    private static readonly string[] ColumnFormats = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];

    /// <param name="isSame">Whether all versions agree on a member. Kubernetes then reports it as a member of the spec.</param>
    /// <param name="stored">The schema of this version before an update.</param>
    public static void Check(CustomResourceDefinitionVersion version, FieldPath path, Func<string, bool> isSame, JSONSchemaProps? stored,
        DefinitionBudget budget, FieldErrors errors)
    {
        errors.Rule(path.Child("name"), version.Name, NameRules.Dns1035Label(version.Name));
        CheckWarning(version, path.Child("deprecationWarning"), errors);
        CheckScale(version.Subresources?.Scale, At("subresources").Child("scale"), errors);
        IReadOnlyList<CustomResourceColumnDefinition> columns = version.AdditionalPrinterColumns ?? [];
        errors.TooMany(At("additionalPrinterColumns"), columns.Count, OwnLimits.PrinterColumns);
        for (int i = 0; i < columns.Count; i++)
            CheckColumn(columns[i], At("additionalPrinterColumns").Index(i), errors);
        FieldPath schema = (isSame("schema") ? FieldPath.Of("spec", "validation") : path.Child("schema")).Child("openAPIV3Schema");
        if (version.Schema?.OpenAPIV3Schema is not { } root)
            errors.Required(path.Child("schema").Child("openAPIV3Schema"));
        else
            CheckSchema(root, stored, schema, hasStatus: version.Subresources?.Status is not null, budget, errors);
        CheckSelectable(version, At("selectableFields"), errors);

        FieldPath At(string member) => (isSame(member) ? FieldPath.Of("spec") : path).Child(member);
    }

    private static void CheckSchema(JSONSchemaProps schema, JSONSchemaProps? stored, FieldPath path, bool hasStatus,
        DefinitionBudget budget, FieldErrors errors)
    {
        int before = errors.Count;
        new SchemaRules(budget, errors).CheckRoot(schema, path, hasStatus);
        if (errors.Count > before)
            return;
        JsonElement document = ApiJson.ToElement(schema);
        SchemaNode node = OpenApiSchemaReader.ReadKind(document, AnyKind, "", budget.Patterns);
        DefaultRules.Check(node, path, budget.Defaults, errors);
        List<FieldError> ofRules = [];
        var rules = RuleTree.Build(node, path, ofRules, budget.Patterns);
        // An upgrade may raise the estimates, which must not make a stored definition read-only.
        if (ofRules.Count > 0 && stored is not null && JsonElement.DeepEquals(document, ApiJson.ToElement(stored)))
            ofRules.RemoveAll(RuleCompiler.IsAboutCost);
        errors.AddRange(ofRules);
        if (rules is not null && errors.Count == before)
            errors.AddRange(budget.RulesOfDefaults.CheckDefaults(rules, path));
    }

    private static void CheckWarning(CustomResourceDefinitionVersion version, FieldPath path, FieldErrors errors)
    {
        if (version.DeprecationWarning is not { } text)
            return;
        if (version.Deprecated != true)
            errors.Invalid(path, text, "can only be set for deprecated versions");
        if (text.Length == 0)
            errors.Invalid(path, text, "must be non-empty");
        if (Encoding.UTF8.GetByteCount(text) > LongestWarning)
            errors.Invalid(path, text, $"must be <= {LongestWarning} characters long");
        if (text.Any(char.IsControl))
            errors.Invalid(path, text, "must only contain printable UTF-8 characters; non-printable character found");
    }

    private static void CheckScale(CustomResourceSubresourceScale? scale, FieldPath path, FieldErrors errors)
    {
        if (scale is null)
            return;
        CheckScalePath(scale.SpecReplicasPath, path.Child("specReplicasPath"), "should be a json path under .spec", errors, ".spec.");
        CheckScalePath(scale.StatusReplicasPath, path.Child("statusReplicasPath"), "should be a json path under .status", errors, ".status.");
        if (!string.IsNullOrEmpty(scale.LabelSelectorPath))
        {
            CheckScalePath(scale.LabelSelectorPath, path.Child("labelSelectorPath"), "should be a json path under either .spec or .status",
                errors, ".spec.", ".status.");
        }
    }

    private static void CheckScalePath(string text, FieldPath path, string complaint, FieldErrors errors, params string[] under)
    {
        if (text.Length == 0)
            errors.Required(path);
        else if (text[0] != '.')
            errors.Invalid(path, text, NoDot);
        else if (!Array.Exists(under, u => text.StartsWith(u, StringComparison.Ordinal)))
            errors.Invalid(path, text, complaint);
    }

    private static void CheckColumn(CustomResourceColumnDefinition column, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("name"), column.Name);
        errors.RequireText(path.Child("type"), column.Type, $"must be one of {string.Join(',', ColumnTypes)}");
        if (column.Type.Length > 0 && !ColumnTypes.Contains(column.Type))
            errors.Invalid(path.Child("type"), column.Type, $"must be one of {string.Join(',', ColumnTypes)}");
        if (column.Format is { Length: > 0 } format && !ColumnFormats.Contains(format))
            errors.Invalid(path.Child("format"), format, $"must be one of {string.Join(',', ColumnFormats)}");
        errors.RequireText(path.Child("JSONPath"), column.JsonPath);
        errors.IfSet(path.Child("JSONPath"), column.JsonPath, text => text[0] == '.' ? null : NoDot);
    }

    private static void CheckSelectable(CustomResourceDefinitionVersion version, FieldPath path, FieldErrors errors)
    {
        IReadOnlyList<SelectableField> fields = version.SelectableFields ?? [];
        if (fields.Count > MostSelectableFields)
            errors.Add(FieldError.TooMany(path, fields.Count, MostSelectableFields));
        var seen = new HashSet<string>(StringComparer.Ordinal);
        for (int i = 0; i < fields.Count; i++)
        {
            FieldPath at = path.Index(i).Child("jsonPath");
            string text = fields[i].JsonPath;
            if (text.Length == 0)
                errors.Required(at);
            else if (SimplePathComplaint(text) is { } malformed)
                errors.Invalid(at, text, malformed);
            else if (text.StartsWith(".metadata.", StringComparison.Ordinal) || text == ".metadata")
                errors.Invalid(at, text, "must not point to fields in metadata");
            else if (Find(version.Schema?.OpenAPIV3Schema, text) is not { Type: "string" or "integer" or "boolean" })
                errors.Invalid(at, text, "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.");
            else if (!seen.Add(text))
                errors.Duplicate(at, text);
        }
    }

    private static JSONSchemaProps? Find(JSONSchemaProps? schema, string path)
    {
        foreach (string step in path[1..].Split('.'))
            schema = schema?.Properties?.GetValueOrDefault(step);
        return schema;
    }

    /// <summary>A path that leads to one place in every object.</summary>
    private static string? SimplePathComplaint(string path) =>
        PathComplaint(path) ?? (path.Contains('[', StringComparison.Ordinal) ? "must be a json path without arrays" : null);

    private static string? PathComplaint(string path)
    {
        if (path[0] != '.')
            return NoDot;
        if (path.Contains("..", StringComparison.Ordinal))
            return "must be a json path in the dot notation";
        try
        {
            JsonPathExpression.Parse(path);
            return null;
        }
        catch (FormatException e)
        {
            return $"must be a valid json path: {e.Message}";
        }
    }
}
