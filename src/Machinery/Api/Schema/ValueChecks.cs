using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Holds a value of the right type against the rules of its schema. Messages are Kubernetes'.</summary>
internal static class ValueChecks
{
    private const int CharactersPerStep = 32;
    private const int SearchStepsPerStep = 10;

    /// <summary>For a value that is written as JSON to be compared, as numbers are.</summary>
    private const int StepsToWrite = 5;

    public static void Check(JsonNode? value, ValueRules rules, FieldPath path, SchemaErrors errors)
    {
        if (!errors.Spend(1)) return;
        switch (value)
        {
            case JsonObject obj:
                CheckMembers(obj, rules, path, errors);
                break;
            case JsonArray list:
                CheckItems(list, rules, path, errors);
                break;
            case JsonValue text when text.GetValueKind() == JsonValueKind.String:
                CheckText(text.GetValue<string>(), rules, path, errors);
                break;
            case JsonValue number when number.GetValueKind() == JsonValueKind.Number:
                CheckNumber(number, rules, path, errors);
                break;
        }

        CheckEnum(value, rules, path, errors);
    }

    public static void CheckMembers(JsonObject obj, ValueRules rules, FieldPath path, SchemaErrors errors) =>
        CheckCount(obj.Count, rules.MinProperties, rules.MaxProperties, "properties", path, errors);

    public static void CheckItems(JsonArray list, ValueRules rules, FieldPath path, SchemaErrors errors)
    {
        CheckCount(list.Count, rules.MinItems, rules.MaxItems, "items", path, errors);
        if (rules.UniqueItems && list.Select(e => e?.ToJsonString()).Distinct(StringComparer.Ordinal).Count() < list.Count)
            Add(errors, path, list, "shouldn't contain duplicates");
    }

    /// <summary>No two elements of a set or a keyed list are the same. Only the first repetition of each is reported.</summary>
    /// <param name="errors">Only its budget is used.</param>
    public static IReadOnlyList<FieldError> CheckIdentities(JsonArray list, SchemaNode schema, FieldPath path, SchemaErrors errors)
    {
        if (schema.ListType is not (ListType.Set or ListType.Map)) return [];
        List<FieldError> found = [];
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        var steps = StepsToWrite + schema.ListKeys.Sum(key => 1 + SchemaBudget.StepsToFind(key));
        for (var i = 0; i < list.Count && errors.Spend(steps); i++)
        {
            if (list[i] is not { } item) continue;
            var element = schema.ListType == ListType.Map ? item as JsonObject : null;
            if (schema.ListType == ListType.Map && element is null) continue;
            var identity = element is null ? TextOf(item) : IdentityOf(element, schema);
            if ((counts[identity] = counts.GetValueOrDefault(identity) + 1) == 2)
                found.Add(FieldError.Duplicate(path.Index(i), element is null ? item : KeysOf(element, schema)));
        }

        return found;
    }

    /// <summary>Returns the same string for elements of a keyed list that have equal keys. It omits their names, which can be long.
    /// </summary>
    public static string IdentityOf(JsonObject element, SchemaNode list) =>
        string.Join(',', list.ListKeys.Select(key => TextOf(element[key])));

    public static (bool IsText, string Text) EnumKey(JsonNode? value) =>
        value is JsonValue scalar && scalar.TryGetValue<string>(out var text) ? (true, text) : (false, TextOf(value));

    /// <summary>The same for equal values, in whatever order their members are.</summary>
    private static string TextOf(JsonNode? value) => value switch
    {
        JsonObject obj =>
            $"{{{string.Join(',', obj.Select(m => $"{m.Key.Length}:{m.Key}{TextOf(m.Value)}").Order(StringComparer.Ordinal))}}}",
        JsonArray list => $"[{string.Join(',', list.Select(TextOf))}]",
        _ => value?.ToJsonString() ?? "null",
    };

    private static JsonObject KeysOf(JsonObject element, SchemaNode schema) =>
        new(schema.ListKeys.Select(key => KeyValuePair.Create(key, element[key]?.DeepClone())));

    public static void CheckEnum(JsonNode? value, ValueRules rules, FieldPath path, SchemaErrors errors)
    {
        if (rules is not { Enum: { Count: > 0 } allowed, TypedEnum: var typed }) return;
        var (isText, text) = EnumKey(value);
        var steps = isText ? text.Length / CharactersPerStep : StepsToWrite + (text.Length / 2);
        if (!errors.Spend(steps + (allowed.Count / 4)) || (typed?.Contains((isText, text)) ?? allowed.Contains(text))) return;
        // The message quotes every value.
        if (errors.Reports() && errors.Spend(allowed.Sum(a => 2L + (a.Length / CharactersPerStep))))
            errors.Add(FieldError.NotSupported(path, value, allowed));
    }

    public static void CheckText(string text, ValueRules rules, FieldPath path, SchemaErrors errors)
    {
        if (!errors.Spend(text.Length / CharactersPerStep)) return;
        if (rules.MaxLength is { } most && TextLength.Of(text) > most)
            errors.Add(FieldError.TooLong(path, (int)Math.Min(most, int.MaxValue)));
        else if (rules.MinLength is { } least && TextLength.Of(text) < least)
            Add(errors, path, text, $"should be at least {least} chars long");
        else if (rules.Pattern is { } pattern)
            CheckPattern(text, pattern, path, errors);
    }

    private static void CheckPattern(string text, ValuePattern pattern, FieldPath path, SchemaErrors errors)
    {
        if (pattern.Complaint is { } complaint)
        {
            if (errors.Reports()) Add(errors, path, text, $"should match '{pattern}, but pattern is invalid: {complaint}'");
            return;
        }

        var allowed = (errors.StepsLeft + 1) * SearchStepsPerStep;
        var left = allowed;
        var isMatch = pattern.Matches(text, ref left);
        if (errors.Spend((allowed - left) / SearchStepsPerStep) && !isMatch && errors.Reports())
            Add(errors, path, text, $"should match '{pattern}'");
    }

    public static void CheckNumber(JsonValue value, ValueRules rules, FieldPath path, SchemaErrors errors)
    {
        if (!errors.Spend(StepsToWrite)) return;
        var text = value.ToJsonString();
        if (rules.MultipleOf is { } factor && factor != 0 && !IsMultiple(value, factor))
            Add(errors, path, value, $"should be a multiple of {Text((double)factor)}");
        if (rules.Minimum is { } least && Compare(text, least) < (rules.ExclusiveMinimum ? 1 : 0))
            Add(errors, path, value, $"should be greater than {(rules.ExclusiveMinimum ? "" : "or equal to ")}{Text(least)}");
        if (rules.Maximum is { } most && Compare(text, most) > (rules.ExclusiveMaximum ? -1 : 0))
            Add(errors, path, value, $"should be less than {(rules.ExclusiveMaximum ? "" : "or equal to ")}{Text(most)}");
    }

    /// <summary>Large integers that differ can be the same as doubles.</summary>
    private static int Compare(string number, double bound) =>
        double.Parse(number, CultureInfo.InvariantCulture).CompareTo(bound) is not 0 and var order ? order
        : long.TryParse(number, CultureInfo.InvariantCulture, out var whole) ? ((Int128)whole).CompareTo((Int128)bound)
        : 0;

    /// <summary>False for a number that is too large or too small to tell.</summary>
    private static bool IsMultiple(JsonValue value, decimal factor) =>
        ValueTypes.Number(value) is { } exact && (exact == 0 ? value.ToJsonString() == "0" : exact % factor == 0);

    private static string Text(double number) => double.IsInteger(number) && Math.Abs(number) < long.MaxValue
        ? ((long)number).ToString(CultureInfo.InvariantCulture)
        : number.ToString(CultureInfo.InvariantCulture).Replace('E', 'e');

    private static void CheckCount(int count, long? least, long? most, string what, FieldPath path, SchemaErrors errors)
    {
        if (count < least) Add(errors, path, count, $"should have at least {least} {what}");
        if (count > most) errors.Add(FieldError.TooMany(path, count, (int)most));
    }

    private static void Add(SchemaErrors errors, FieldPath path, object? value, string complaint)
    {
        if (errors.Reports()) errors.Add(FieldError.Invalid(path, value, $"{errors.NameOf(path)} in body {complaint}"));
    }
}
