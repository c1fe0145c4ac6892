using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;

/// <summary>A rule of <c>x-kubernetes-validations</c> with its program.</summary>
/// <param name="Message">The program of the message expression; null if there is none.</param>
/// <param name="ReadsOld">The rule compares with the value before an update.</param>
internal sealed record CompiledRule(ValidationRule Rule, CelProgram Program, CelProgram? Message, bool ReadsOld)
{
    /// <summary>The text that identifies the rule in error messages.</summary>
    public string Text { get; } = TextOf(Rule, "");

    /// <summary>The message if the rule returns false and no message expression provides one.</summary>
    public string Failure { get; } = TextOf(Rule, "failed rule: ");

    /// <summary>The path, relative to the value, at which a failure is reported.</summary>
    public IReadOnlyList<string> FieldSteps { get; } = RulePath.Parse(Rule.FieldPath ?? "");

    public bool HandlesNewValues => !ReadsOld || Rule.OptionalOldSelf == true;

    private static string TextOf(ValidationRule rule, string prefix) =>
        LongText.Shorten(string.IsNullOrWhiteSpace(rule.Message) ? prefix + rule.Rule.Trim() : rule.Message.Trim());
}

/// <summary>Compiles the rules that stand at one value.</summary>
internal sealed class RuleCompiler(SchemaNode schema, CelType self, PatternSet patterns)
{
    private const string CostAdvice =
        "(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)";

    private static readonly string[] Reasons = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];

    private readonly CelEnvironment _plain = CelEnvironment.Kubernetes.With(new CelVariable("self", self));

    /// <param name="cardinality">How many such values an object can have.</param>
    /// <returns>Null if there are errors, unless the rule is stored: a newer check must not switch it off.</returns>
    public CompiledRule? Compile(ValidationRule rule, double cardinality, FieldPath path, List<FieldError> errors)
    {
        int before = errors.Count;
        CheckTexts(rule, path, errors);
        if (string.IsNullOrWhiteSpace(rule.Rule))
            return null;
        var (environment, compilation) = (_plain, _plain.Compile(rule.Rule, patterns));
        if (!compilation.IsSuccess)
        {
            // A rule that uses oldSelf compares an object with its previous state.
            CelType old = rule.OptionalOldSelf == true ? CelType.Optional(self) : self;
            environment = _plain.With(new CelVariable("oldSelf", old));
            compilation = environment.Compile(rule.Rule, patterns);
        }
        CelProgram? program = Check(compilation, CelType.Bool, rule, path.Child("rule"), errors);
        CelProgram? message = string.IsNullOrWhiteSpace(rule.MessageExpression)
            ? null
            : Check(environment.Compile(rule.MessageExpression, patterns), CelType.String, rule, path.Child("messageExpression"), errors);
        if (program is not null && rule.OptionalOldSelf is { } isOptional && environment == _plain)
            errors.Add(FieldError.Invalid(path.Child("optionalOldSelf"), isOptional, "may not be set if oldSelf is not used in rule"));
        if (program is not null)
            CheckCost("estimated rule cost", program, cardinality, path.Child("rule"), errors);
        if (message is not null) // Kubernetes counts it once, however many values there are
            CheckCost("estimated messageExpression cost", message, 1, path.Child("messageExpression"), errors);
        if (errors.Count > before && !patterns.IsStored)
            return null;
        return program is null ? Broken(rule, compilation) : new CompiledRule(rule, program, message, environment != _plain);
    }

    public static string TooExpensive(string name, double cost, double limit)
    {
        double factor = cost / limit;
        string text = factor > 100 ? "more than 100x" : factor.ToString(factor < 1.5 ? "F6" : "F1", CultureInfo.InvariantCulture) + "x";
        return $"{name} exceeds budget by factor of {text} {CostAdvice}";
    }

    public static bool IsAboutCost(FieldError error) => error.Body.EndsWith(CostAdvice, StringComparison.Ordinal);

    /// <summary>A stored rule that does not compile any more refuses every value, as in Kubernetes.</summary>
    private CompiledRule Broken(ValidationRule rule, CelCompilation compilation) => new(
        rule with { Message = $"rule compile error: {compilation.Message}" }, _plain.Compile("false", patterns).Program!, null, false);

    private void CheckTexts(ValidationRule rule, FieldPath path, List<FieldError> errors)
    {
        if (string.IsNullOrWhiteSpace(rule.Rule))
            errors.Add(FieldError.Required(path.Child("rule"), "rule is not specified"));
        if (rule.Message is { } message && string.IsNullOrWhiteSpace(message))
            errors.Add(FieldError.Invalid(path.Child("message"), message, "message must be non-empty if specified"));
        else if (rule.Message?.Trim().Contains('\n', StringComparison.Ordinal) == true)
            errors.Add(FieldError.Invalid(path.Child("message"), rule.Message, "message must not contain line breaks"));
        else if (string.IsNullOrEmpty(rule.Message) && rule.Rule.Trim().Contains('\n', StringComparison.Ordinal))
            errors.Add(FieldError.Required(path.Child("message"), "message must be specified if rule contains line breaks"));
        if (rule.Reason is { } reason && !Reasons.Contains(reason))
            errors.Add(FieldError.NotSupported(path.Child("reason"), reason, Reasons));
        if (rule.FieldPath is { } field && !RulePath.Exists(schema, field))
            errors.Add(FieldError.Invalid(path.Child("fieldPath"), field, "must be a valid path"));
    }

    private static CelProgram? Check(CelCompilation compilation, CelType wanted, ValidationRule rule, FieldPath path,
        List<FieldError> errors)
    {
        var (name, failure) = wanted == CelType.Bool
            ? ("cel expression", "compilation")
            : ("messageExpression", "messageExpression compilation");
        if (compilation.Program is not { } program)
            errors.Add(FieldError.Invalid(path, InternalValue.Of(rule), $"{failure} failed: {compilation.Message}"));
        else if (!program.ResultType.Matches(wanted))
            errors.Add(FieldError.Invalid(path, InternalValue.Of(rule), $"{name} must evaluate to a {wanted}"));
        return compilation.Program;
    }

    private static void CheckCost(string name, CelProgram program, double cardinality, FieldPath path, List<FieldError> errors)
    {
        double cost = program.EstimatedCost.Max * cardinality;
        if (cost > CelLimits.EstimatedCostOfRule)
            errors.Add(FieldError.Forbidden(path, TooExpensive(name, cost, CelLimits.EstimatedCostOfRule)));
    }
}
