using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>What all schemas of one definition share, so that the time to check it does not grow with their number.</summary>
internal sealed class DefinitionBudget(CancellationToken cancellationToken = default)
{
    /// <summary>Even the shortest rule takes as long to compile as this many characters.</summary>
    private const int LeastRuleLength = 20;

    private long _ruleLength;

    /// <summary>For filling in and validating defaults.</summary>
    public SchemaBudget Defaults { get; } = new();

    /// <summary>Evaluates the validation rules for all defaults, at the cost that one object may have.</summary>
    public RuleEvaluation RulesOfDefaults { get; } = new("", cancellationToken);

    /// <summary>Those of <c>pattern</c> and of validation rules.</summary>
    public PatternSet Patterns { get; } = new();

    /// <returns>False if the rules of the definition are too long to be compiled.</returns>
    public bool TryAdd(IReadOnlyList<ValidationRule> rules)
    {
        _ruleLength += rules.Sum(r => Math.Max(LeastRuleLength, r.Rule.Length + (r.MessageExpression?.Length ?? 0)));
        return _ruleLength <= CelLimits.DefinitionLength;
    }
}
