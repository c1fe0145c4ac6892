using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;

/// <summary>Evaluates the rules of a schema for one object, within one budget. A value that an update does not change is checked only by
/// transition rules, so that objects remain changeable when their definition becomes stricter.</summary>
internal sealed class RuleEvaluation(string ns, CancellationToken cancellationToken)
{
    /// <summary>A rule such as <c>true</c> has no cost, but takes time.</summary>
    private const long LeastCost = 3;

    private readonly List<FieldError> _errors = [];
    private long _budget = CelLimits.CostOfObject;

    private long Spent => CelLimits.CostOfObject - _budget;

    private bool HasEnded => _budget < 0 || _errors.Count > ApiLimits.FieldErrors;

    /// <param name="old">Null for a new object.</param>
    public static IReadOnlyList<FieldError> Check(
        RuleTree tree, JsonObject obj, JsonObject? old, CancellationToken cancellationToken = default)
    {
        var evaluation = new RuleEvaluation(ExpensiveSchemas.NamespaceOf(obj), cancellationToken);
        evaluation.Check(tree, obj, old, FieldPath.Root);
        return evaluation._errors;
    }

    /// <summary>A default that breaks a rule would make every object without its own value invalid.</summary>
    /// <param name="path">Of the schema in its definition.</param>
    public IReadOnlyList<FieldError> CheckDefaults(RuleTree tree, FieldPath path)
    {
        int before = _errors.Count;
        Visit(tree, path);
        return _errors[before..];

        void Visit(RuleTree around, FieldPath at)
        {
            foreach (var (name, field) in around.Fields)
            {
                JsonNode? value = around.Schema.Find(name)?.Default?.DeepClone();
                Defaulter.Apply(value, field.Schema);
                Check(field, value, null, at.Child("properties").Key(name).Child("default"));
                Visit(field, at.Child("properties").Key(name));
            }
            if (around.Element is { } element)
                Visit(element, at.Child(around.Schema.Type == SchemaType.List ? "items" : "additionalProperties"));
        }
    }

    private void Check(RuleTree tree, JsonNode? value, JsonNode? old, FieldPath path)
    {
        bool isUnchanged = old is not null && JsonNode.DeepEquals(value, old);
        if (value is null || (isUnchanged && !tree.ReadsOld))
            return;
        Evaluate(old is null ? tree.RulesOfNew : isUnchanged ? tree.RulesOfUnchanged : tree.Rules, tree.Schema, value, old, path);
        switch (value)
        {
            case JsonObject obj:
                foreach (var (name, member) in obj)
                {
                    if (tree.Fields.GetValueOrDefault(name) is { } field)
                        Check(field, member, (old as JsonObject)?[name], path.Child(name));
                    else if (tree is { Element: { } element, Schema.Type: SchemaType.Map })
                        Check(element, member, (old as JsonObject)?[name], path.Key(name));
                }
                break;
            case JsonArray list when tree.Element is { } element && (element.ReadsOld || !isUnchanged):
                var before = new Dictionary<string, JsonNode?>(StringComparer.Ordinal);
                foreach (JsonNode? item in tree.Schema.ListType == ListType.Map ? old as JsonArray ?? [] : [])
                    before[KeysOf(item, tree.Schema)] = item;
                for (int i = 0; i < list.Count; i++)
                    Check(element, list[i], before.GetValueOrDefault(KeysOf(list[i], tree.Schema)), path.Index(i));
                break;
        }
    }

    private static string KeysOf(JsonNode? element, SchemaNode schema) =>
        string.Join(',', schema.ListKeys.Select(key => (element as JsonObject)?[key]?.ToJsonString()));

    private void Evaluate(IReadOnlyList<CompiledRule> rules, SchemaNode schema, JsonNode value, JsonNode? old, FieldPath path)
    {
        if (rules.Count == 0 || HasEnded)
            return;
        CelValue[] self = [CelDocument.Of(value, schema)];
        for (int next = 0; next < rules.Count && !HasEnded;)
            next = ExpensiveExpressions.Run(ns, Spent, () => EvaluateFrom(next), cancellationToken);

        // Taking a turn takes much longer than a cheap rule, so several rules share one.
        int EvaluateFrom(int i)
        {
            for (long end = Spent + ExpensiveExpressions.TrialCost; i < rules.Count && !HasEnded && Spent < end; i++)
                Evaluate(rules[i], rules[i].ReadsOld ? [self[0], OldValue(rules[i], old, schema)] : self, schema, value, path);
            return i;
        }
    }

    private void Evaluate(CompiledRule rule, CelValue[] inputs, SchemaNode schema, JsonNode value, FieldPath path)
    {
        CelValue result = Run(rule.Program, inputs);
        if (_budget < 0)
        {
            Report(rule, TypeOf(schema), path,
                "validation failed due to running out of cost budget, no further validation rules will be run");
        }
        else if (result.Error == CelLimitException.Text)
        {
            _budget = -1;
            _errors.Add(FieldError.Invalid(path, TypeOf(schema),
                $"'{result.Error}': no further validation rules will be run due to call cost exceeds limit for rule: {rule.Text}"));
        }
        else if (result.Error is { } error)
        {
            // The reason of a rule applies only if the rule returns false.
            _errors.Add(FieldError.Invalid(path, TypeOf(schema), $"{error} evaluating rule: {rule.Text}"));
        }
        else if (!result.IsTrue)
        {
            FieldPath at = rule.FieldSteps.Aggregate(path, (parent, step) => parent.Child(step));
            Report(rule, value is JsonValue ? value : FieldError.NoValue, at, MessageOf(rule, inputs));
        }
    }

    private static CelValue OldValue(CompiledRule rule, JsonNode? old, SchemaNode schema) => rule.Rule.OptionalOldSelf != true
        ? CelDocument.Of(old, schema)
        : old is null ? CelOptional.None : CelOptional.Of(CelDocument.Of(old, schema));

    private CelValue Run(CelProgram program, CelValue[] inputs)
    {
        CelOutcome outcome = ExpensiveExpressions.Evaluate(
            ns, program, inputs, Math.Min(_budget, CelLimits.CostOfCall), Spent, cancellationToken);
        _budget -= Math.Max(outcome.Spent, LeastCost);
        return outcome.Value;
    }

    private string MessageOf(CompiledRule rule, CelValue[] inputs)
    {
        if (rule.Message is { } expression && Run(expression, inputs) is { Kind: CelKind.String, AsString: var text }
            && !string.IsNullOrWhiteSpace(text) && !text.Contains('\n', StringComparison.Ordinal)
            && Encoding.UTF8.GetByteCount(text) <= CelLimits.MessageBytes)
            return text.Trim();
        return rule.Failure;
    }

    private static string TypeOf(SchemaNode schema) => schema.Kind is null ? schema.GoName : "object";

    private void Report(CompiledRule rule, object shown, FieldPath path, string message)
    {
        _errors.Add(rule.Rule.Reason switch
        {
            "FieldValueRequired" => FieldError.Required(path, message),
            "FieldValueForbidden" => FieldError.Forbidden(path, message),
            "FieldValueDuplicate" => FieldError.Duplicate(path, shown),
            _ => FieldError.Invalid(path, shown, message),
        });
    }
}
