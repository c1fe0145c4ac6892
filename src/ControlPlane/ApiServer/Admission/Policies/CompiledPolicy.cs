using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>An expression of a policy with what it evaluates to, or why it cannot be evaluated.</summary>
/// <param name="Field">Where it stands: <c>spec.validations[0].expression</c>.</param>
/// <param name="Environment">Which variables it takes.</param>
public sealed record PolicyExpression(string Field, string Text, CelEnvironment Environment, CelProgram? Program, string? Error);

/// <summary>A rule of a policy.</summary>
public sealed record CompiledValidation(Validation Rule, PolicyExpression Expression, PolicyExpression? Message)
{
    /// <summary>The message if the rule returns false and no message expression provides one.</summary>
    public string Failure { get; } =
        Rule.Message?.Trim() is { Length: > 0 } given ? given : $"failed expression: {Rule.Expression.Trim()}";
}

/// <summary>The expressions of a policy, compiled. Immutable.</summary>
public sealed class CompiledPolicy
{
    private readonly List<PolicyExpression> _all = [];
    private readonly ExpressionLimits _limits;

    /// <param name="isStored">See <see cref="ExpressionLimits"/>.</param>
    /// <param name="objectType">Set to check the expressions for one type of objects.</param>
    /// <param name="paramsType">What the parameters are, if that is known.</param>
    public CompiledPolicy(IPolicySpec spec, bool isStored, CelType? objectType = null, CelType? paramsType = null)
        : this(spec, new ExpressionLimits(isStored), objectType, paramsType)
    {
    }

    private CompiledPolicy(IPolicySpec spec, ExpressionLimits limits, CelType? objectType = null, CelType? paramsType = null)
    {
        _limits = limits;
        var creates = spec is MutatingAdmissionPolicySpec;
        var parameters = spec.ParamKind is null ? null : paramsType ?? CelType.Dyn;
        var variables = new Dictionary<string, CelType>(StringComparer.Ordinal);
        var decisive = PolicyEnvironment.Of(parameters, hasAuthorizer: true, variables, objectType, creates);
        var descriptive = PolicyEnvironment.Of(parameters, hasAuthorizer: false, variables, objectType);
        var conditional = PolicyEnvironment.Of(parameters, hasAuthorizer: true, null, objectType);
        MatchConditions = [.. (spec.MatchConditions ?? []).Select((c, i) =>
            (c.Name, Compile(conditional, $"spec.matchConditions[{i}].expression", c.Expression, CelType.Bool)))];
        foreach (var (variable, i) in (spec.Variables ?? []).Select((v, i) => (v, i)))
        {
            // A variable can use those before it.
            var compiled = Compile(decisive, $"spec.variables[{i}].expression", variable.Expression);
            Variables[variable.Name] = compiled;
            variables[variable.Name] = compiled.Program?.ResultType ?? CelType.Dyn;
        }

        if (spec is MutatingAdmissionPolicySpec { Mutations: { } mutations })
            Mutations = [.. mutations.Select((m, i) => Compile(decisive, m, $"spec.mutations[{i}]"))];
        if (spec is not ValidatingAdmissionPolicySpec validating) return;
        Validations = [.. (validating.Validations ?? []).Select((v, i) => new CompiledValidation(v,
            Compile(decisive, $"spec.validations[{i}].expression", v.Expression, CelType.Bool),
            string.IsNullOrWhiteSpace(v.MessageExpression)
                ? null
                : Compile(descriptive, $"spec.validations[{i}].messageExpression", v.MessageExpression, CelType.String)))];
        AuditAnnotations = [.. (validating.AuditAnnotations ?? []).Select((a, i) =>
            (a.Key, Compile(decisive, $"spec.auditAnnotations[{i}].valueExpression", a.ValueExpression, CelType.String, CelType.Null)))];
    }

    /// <summary>The match conditions of a webhook.</summary>
    internal static CompiledPolicy Of(IReadOnlyList<MatchCondition> conditions, ExpressionLimits limits) =>
        new(new ValidatingAdmissionPolicySpec { MatchConditions = conditions }, limits);

    public IReadOnlyList<(string Name, PolicyExpression Expression)> MatchConditions { get; }

    public Dictionary<string, PolicyExpression> Variables { get; } = new(StringComparer.Ordinal);

    public IReadOnlyList<CompiledValidation> Validations { get; } = [];

    public IReadOnlyList<(string Key, PolicyExpression Expression)> AuditAnnotations { get; } = [];

    /// <summary>Each evaluates to an object with the fields to set, or to a list of JSON patch operations.</summary>
    public IReadOnlyList<PolicyExpression> Mutations { get; } = [];

    /// <summary>All of them, in the order of evaluation.</summary>
    public IReadOnlyList<PolicyExpression> All => _all;

    private PolicyExpression Compile(CelEnvironment environment, Mutation mutation, string field) => mutation.PatchType == "JSONPatch"
        ? Compile(environment, $"{field}.jsonPatch.expression", mutation.JsonPatch?.Expression ?? "", CelType.List(PatchTypes.Operation))
        : Compile(environment, $"{field}.applyConfiguration.expression", mutation.ApplyConfiguration?.Expression ?? "", PatchTypes.Object);

    private PolicyExpression Compile(CelEnvironment environment, string field, string text, params CelType[] results)
    {
        var compilation = _limits.TryAdd(text) ? environment.Compile(text, _limits.Patterns) : null;
        var error = compilation is null ? $"all expressions together must have at most {CelLimits.PolicyLength} characters"
            : compilation.IsSuccess ? null : $"compilation failed: {compilation.Message}";
        if (compilation?.Program is { } program && results.Length > 0 && !results.Any(program.ResultType.Matches))
        {
            error = results.Length == 1
                ? $"must evaluate to {results[0]} but got {program.ResultType}"
                : $"must evaluate to one of [{string.Join(' ', results.Select(r => r.ToString()))}] but got {program.ResultType}";
        }

        var compiled = new PolicyExpression(field, text, environment, error is null ? compilation!.Program : null, error);
        _all.Add(compiled);
        return compiled;
    }
}
