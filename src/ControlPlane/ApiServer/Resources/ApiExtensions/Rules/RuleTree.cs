using System.Text.Json;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;

/// <summary>The validation rules of a schema, without the parts that have none.</summary>
/// <param name="Schema">Of the value at which the rules stand.</param>
/// <param name="Fields">The members of an object that have rules somewhere.</param>
/// <param name="Element">The rules of the elements of a list or the values of a map.</param>
internal sealed record RuleTree(SchemaNode Schema, IReadOnlyList<CompiledRule> Rules, IReadOnlyDictionary<string, RuleTree> Fields,
    RuleTree? Element)
{
    private const string Keyword = "x-kubernetes-validations";

    /// <summary>Whether a rule here or below compares with the value before an update.</summary>
    public bool ReadsOld { get; } = Rules.Any(r => r.ReadsOld) || Fields.Values.Any(f => f.ReadsOld) || Element?.ReadsOld == true;

    /// <summary>The rules that apply to a new value.</summary>
    public IReadOnlyList<CompiledRule> RulesOfNew { get; } = [.. Rules.Where(r => r.HandlesNewValues)];

    /// <summary>The rules that apply when an update leaves the value unchanged.</summary>
    public IReadOnlyList<CompiledRule> RulesOfUnchanged { get; } = [.. Rules.Where(r => r.ReadsOld)];

    /// <returns>Null if there are no rules.</returns>
    /// <param name="path">Of the schema in its definition.</param>
    /// <param name="errors">Receives what is wrong with the rules.</param>
    /// <param name="patterns">Those of the whole definition that is being written; null for a stored one.</param>
    public static RuleTree? Build(SchemaNode schema, FieldPath path, List<FieldError> errors, PatternSet? patterns = null)
    {
        double total = 0;
        RuleTree? tree = Build(schema, "selfType", path, 1, true, ref total, patterns ?? new PatternSet(isStored: true), errors);
        if (total > CelLimits.EstimatedCostOfDefinition)
        {
            errors.Add(FieldError.Forbidden(path,
                RuleCompiler.TooExpensive("x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema", total,
                    CelLimits.EstimatedCostOfDefinition)));
        }
        return tree;
    }

    /// <param name="cardinality">How many such values an object can have; null if a list or map above them has no limit.</param>
    private static RuleTree? Build(SchemaNode schema, string name, FieldPath path, double? cardinality, bool hasOld, ref double total,
        PatternSet patterns, List<FieldError> errors)
    {
        name = CelType.LimitName(name);
        var fields = new Dictionary<string, RuleTree>(StringComparer.Ordinal);
        foreach (SchemaField field in schema.Fields.Concat(schema.Restrictions?.Fields ?? []).Where(f => f.Node.Document is not null))
        {
            FieldPath at = path.Child("properties").Key(field.Name);
            if (Build(field.Node, $"{name}.{field.Name}", at, cardinality, hasOld, ref total, patterns, errors) is { } below)
                fields.Add(field.Name, below);
        }
        RuleTree? element = null;
        if (schema.Element is { Document: not null } item)
        {
            bool isList = schema.Type == SchemaType.List;
            long? count = isList ? schema.Rules?.MaxItems : schema.Rules?.MaxProperties;
            element = Build(item, name + (isList ? ".@idx" : ".@elem"), path.Child(isList ? "items" : "additionalProperties"),
                cardinality * count, hasOld && (!isList || schema.ListType == ListType.Map), ref total, patterns, errors);
        }
        double times = cardinality ?? SchemaTypes.MostInRequest(schema);
        List<CompiledRule> rules = Compile(schema, name, path.Child(Keyword), times, hasOld, patterns, errors);
        total += rules.Sum(r => (r.Program.EstimatedCost.Max * times) + (r.Message?.EstimatedCost.Max ?? 0));
        return rules.Count == 0 && fields.Count == 0 && element is null ? null : new RuleTree(schema, rules, fields, element);
    }

    private static List<CompiledRule> Compile(SchemaNode schema, string name, FieldPath path, double cardinality, bool hasOld,
        PatternSet patterns, List<FieldError> errors)
    {
        if (schema.Document is not { ValueKind: JsonValueKind.Object } document || !document.TryGetProperty(Keyword, out JsonElement list))
            return [];
        if (SchemaTypes.TypeOf(schema, name) is not { } self)
        {
            errors.Add(FieldError.Forbidden(path, "rules need a value with a type"));
            return [];
        }
        var compiler = new RuleCompiler(schema, self, patterns);
        var rules = new List<CompiledRule>();
        foreach (var (i, element) in list.EnumerateArray().Index())
        {
            ValidationRule rule = ApiJson.FromElement<ValidationRule>(element);
            if (compiler.Compile(rule, cardinality, path.Index(i), errors) is not { } compiled)
                continue;
            if (compiled.ReadsOld && !hasOld)
            {
                errors.Add(FieldError.Invalid(path.Index(i).Child("rule"), rule.Rule,
                    "oldSelf cannot be used on the uncorrelatable portion of the schema"));
            }
            rules.Add(compiled);
        }
        return rules;
    }
}
