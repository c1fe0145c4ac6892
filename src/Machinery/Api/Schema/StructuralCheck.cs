using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Validates one value against a structural schema. The errors and their order are those of Kubernetes. The methods return a
/// score, which counts the checks that applied in the way that Kubernetes does: if no alternative of <c>anyOf</c> or <c>oneOf</c> fits,
/// the errors of the one with the highest score are reported.</summary>
/// <param name="unchanged">In an update, the values whose errors are tolerated.</param>
internal sealed class StructuralCheck(SchemaErrors errors, UnchangedValues? unchanged = null)
{
    /// <summary>To look up a member takes about a quarter of a step.</summary>
    private const int FieldsPerStep = 4;

    private readonly List<FieldError> _ofEmbedded = [], _ofLists = [];

    /// <summary>Null inside <c>allOf</c>, <c>anyOf</c>, <c>oneOf</c> and <c>not</c>, which also check unchanged members.</summary>
    private UnchangedValues? _unchanged = unchanged;

    public IReadOnlyList<FieldError> Run(JsonNode? value, SchemaNode schema, FieldPath path)
    {
        Check(value, schema, path);
        return [.. errors.Found, .. _ofEmbedded, .. _ofLists];
    }

    private int Check(JsonNode? value, SchemaNode schema, FieldPath path)
    {
        if (!errors.Spend(1 + ValueTypes.StepsOfFormat(value, schema)) || ReferenceEquals(schema, SchemaNode.Open)) return 0;
        var before = errors.Count;
        var score = CheckType(value, schema, path);
        if (value is not null) score += CheckCombinations(value, schema.Rules, path) + CheckContent(value, schema, path);
        if (schema.Rules is { } rules) ValueChecks.CheckEnum(value, rules, path, errors);
        if (value is JsonObject obj) score += CheckObject(obj, schema, path);
        if (errors.Count > before && _unchanged?.Contains(path) == true) errors.RemoveFrom(before);
        return score;
    }

    private int CheckType(JsonNode? value, SchemaNode schema, FieldPath path)
    {
        var mismatch = ValueTypes.Mismatch(value, schema);
        if (mismatch is var (expected, found)) AddWrongType(path, expected, found);
        var score = mismatch is null ? 1 : 0;
        return value is null ? score : schema.Type == SchemaType.Any && ValueTypes.FormatOf(schema) is null ? 0 : score + 1;
    }

    private void AddWrongType(FieldPath path, string expected, string found)
    {
        if (!errors.Reports()) return;
        errors.Add(FieldError.TypeInvalid(path, found, $"{errors.NameOf(path)} in body must be of type {expected}: {GoText.Quote(found)}"));
    }

    private int CheckContent(JsonNode value, SchemaNode schema, FieldPath path)
    {
        const int OfEveryValue = 4;
        switch (value.GetValueKind())
        {
            case JsonValueKind.String:
                var text = value.GetValue<string>();
                if (schema.Rules is not null) ValueChecks.CheckText(text, schema.Rules, path, errors);
                if (ValueTypes.FormatOf(schema) is not { } format) return OfEveryValue + 1;
                if (!ValueFormats.Fits(text, format)) AddWrongType(path, format, text);
                return OfEveryValue + 2;
            case JsonValueKind.Number:
                if (ValueTypes.RangeComplaint(value, schema) is { } complaint && errors.Reports())
                    errors.Add(FieldError.Invalid(errors.Root, "", $"{complaint} in {errors.NameOf(path)}"));
                if (schema.Rules is not null) ValueChecks.CheckNumber(value.AsValue(), schema.Rules, path, errors);
                return OfEveryValue + 2;
            case JsonValueKind.Array:
                return OfEveryValue + 2 + CheckList(value.AsArray(), schema, path);
            default:
                return OfEveryValue;
        }
    }

    private int CheckList(JsonArray list, SchemaNode schema, FieldPath path)
    {
        var score = 0;
        _ofLists.AddRange(ValueChecks.CheckIdentities(list, schema, path, errors));
        if (schema is { Type: not SchemaType.Map, Element: { } element })
        {
            for (var i = 0; i < list.Count; i++) score += Check(list[i], element, path.Index(i));
        }

        if (schema.Rules is { } rules) ValueChecks.CheckItems(list, rules, path, errors);
        return score;
    }

    private int CheckObject(JsonObject obj, SchemaNode schema, FieldPath path)
    {
        if (schema.Rules is { } rules) ValueChecks.CheckMembers(obj, rules, path, errors);
        var score = 1;
        if (schema is { Type: SchemaType.Map, Element: { } element })
        {
            foreach (var (key, item) in obj) score += Check(item, element, path.Child(key));
        }

        if (schema.Restrictions is { } more) CheckObject(obj, more, path);
        if (schema.IsEmbeddedResource && !errors.IsQuiet && _unchanged?.Contains(path) != true)
        {
            _ofEmbedded.AddRange(ObjectMetaValidator.ValidateEmbedded(obj, path).TakeWhile(_ => errors.Spend(1))
                .Where(e => _unchanged?.Contains(e.Path) != true));
        }

        return score + CheckFields(obj, schema, path);
    }

    private int CheckFields(JsonObject obj, SchemaNode schema, FieldPath path)
    {
        if (!errors.Spend(schema.FieldSpan.Length / FieldsPerStep)) return 0;
        var score = 0;
        List<SchemaField>? missing = null;
        foreach (var field in schema.FieldSpan)
        {
            if (SchemaBudget.StepsToFind(field.Name) is > 0 and var steps && !errors.Spend(steps)) return 0;
            if (!field.Node.IsStructural)
            {
                // The apiVersion, kind and metadata of the root have rules of their own.
                if (schema.Kind is null) CheckRecordField(obj, field, path);
            }
            else if (obj.TryGetPropertyValue(field.Name, out var value)
                && (value is not null || field.Node.IsNullable || field.Node.Type == SchemaType.Any))
            {
                score += Check(value, field.Node, path.Child(field.Name));
            }
            else if (field.Required && errors.Reports())
            {
                (missing ??= []).Add(field);
            }
        }

        if (missing is null) return score;
        foreach (var field in missing.OrderBy(f => f.Position)) errors.Add(FieldError.Required(path.Child(field.Name)));
        return score;
    }

    private void CheckRecordField(JsonObject obj, SchemaField field, FieldPath path)
    {
        var before = errors.Count;
        SchemaValidator.CheckField(obj, field, path, errors);
        if (errors.Count > before && _unchanged?.Contains(path.Child(field.Name)) == true) errors.RemoveFrom(before);
    }

    private int CheckCombinations(JsonNode value, ValueRules? rules, FieldPath path)
    {
        if (rules is null || !errors.Spend(1 + rules.AllOf.Count + rules.AnyOf.Count + rules.OneOf.Count)) return 0;
        var score = CheckAlternatives(value, rules.AnyOf, path, onlyOne: false)
            + CheckAlternatives(value, rules.OneOf, path, onlyOne: true);
        var fitting = 0;
        foreach (var part in rules.AllOf)
        {
            var before = errors.Count;
            score += CheckPart(value, part, path);
            if (errors.Count == before) fitting++;
        }

        if (fitting < rules.AllOf.Count) AddUnfit(path, $"must validate all the schemas (allOf){(fitting == 0 ? ". None validated" : "")}");
        if (rules.Not is { } not && Try(value, not, path).Fits) AddUnfit(path, "must not validate the schema (not)");
        return score;
    }

    private int CheckAlternatives(JsonNode value, IReadOnlyList<SchemaNode> alternatives, FieldPath path, bool onlyOne)
    {
        if (alternatives.Count == 0) return 0;
        var (fitting, best, bestScore) = (0, alternatives[0], -1);
        for (var i = 0; i < alternatives.Count && (onlyOne || fitting == 0); i++)
        {
            var (fits, score) = Try(value, alternatives[i], path);
            if (fitting == 0 && (fits || score > bestScore)) (best, bestScore) = (alternatives[i], score);
            if (fits) fitting++;
        }

        if (fitting == 1) return bestScore;
        AddUnfit(path, !onlyOne ? "must validate at least one schema (anyOf)"
            : $"must validate one and only one schema (oneOf). Found {(fitting == 0 ? "none valid" : $"{fitting} valid alternatives")}");
        if (fitting > 1) return 0;
        if (!errors.IsQuiet) CheckPart(value, best, path);
        return bestScore;
    }

    /// <summary>Builds no messages, because most values that are valid do not fit some alternative.</summary>
    private (bool Fits, int Score) Try(JsonNode value, SchemaNode schema, FieldPath path)
    {
        var (wasQuiet, before) = (errors.IsQuiet, errors.Count);
        errors.IsQuiet = true;
        var score = CheckPart(value, schema, path);
        var fits = errors.Count == before;
        errors.RemoveFrom(before);
        errors.IsQuiet = wasQuiet;
        return (fits, score);
    }

    private int CheckPart(JsonNode value, SchemaNode schema, FieldPath path)
    {
        var outer = _unchanged;
        _unchanged = null;
        var score = Check(value, schema, path);
        _unchanged = outer;
        return score;
    }

    /// <summary>As in Kubernetes, the field is named only in the text.</summary>
    private void AddUnfit(FieldPath path, string complaint)
    {
        if (errors.Reports()) errors.Add(FieldError.Invalid(errors.Root, "", $"{GoText.Quote(errors.NameOf(path))} {complaint}"));
    }
}
