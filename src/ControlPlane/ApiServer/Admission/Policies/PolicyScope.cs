using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Libraries;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>What the expressions of a policy may still cost, for all parameters of a binding together; or the match conditions of a
/// webhook.</summary>
internal sealed class PolicyBudget
{
    private bool _exceededOtherLimit;

    public long Left { get; set; } = CelLimits.CostOfObject;

    /// <summary>A limit was reached that Kubernetes might not have reached: it counts less work, and has a budget for each parameter and
    /// mutation. A user can cause that with a large object, so the failure policy must not ignore it.</summary>
    public bool ExceededOwnLimit => _exceededOtherLimit || Left <= 0;

    public void Charge(in CelOutcome outcome)
    {
        Left -= Math.Min(outcome.Spent, CelLimits.CostOfCall); // a call that costs more was not made
        _exceededOtherLimit |= outcome.ExceededOwnLimit;
    }

    public void MarkOwnLimitExceeded() => _exceededOtherLimit = true;
}

/// <summary>Evaluates the expressions of one policy for one request and one set of parameters, and keeps account of what they
/// cost.</summary>
internal sealed class PolicyScope
{
    private const string OutOfBudget = "validation failed due to running out of cost budget, no further validation rules will be run";

    /// <summary>An error can quote a value of any size. This many characters are kept at each end.</summary>
    private const int ErrorEndLength = 1024;

    /// <summary>How many variables may be under evaluation at once. One that uses itself would never end.</summary>
    private const int VariableDepth = 50;

    /// <summary>The cost of an authorization check that the request has not made before.</summary>
    private const int DecisionCost = 25_000;

    /// <summary>Fixed costs that are used to throttle expensive requests. They do not count toward the CEL budget.</summary>
    private const int ScopeCost = 1000, EvaluationCost = 200;

    private readonly CompiledPolicy _policy;
    private readonly PolicyAuthorizer _authorizer;
    private readonly Dictionary<string, CelValue> _values;
    private readonly Dictionary<CelEnvironment, CelValue[]> _inputs = [];
    private readonly PolicyBudget _budget;
    private readonly RequestContext _context;

    public PolicyScope(
        CompiledPolicy policy, AdmissionAttributes a, PolicyAuthorizer authorizer, JsonObject request, JsonObject? space,
        JsonObject? parameters, PolicyBudget budget)
    {
        (_policy, _authorizer, _budget, _context) = (policy, authorizer, budget, a.Context);
        _context.PolicyCost += ScopeCost;
        _values = new(StringComparer.Ordinal)
        {
            [PolicyEnvironment.Object] = CelDocument.Of(a.Object?.Document),
            [PolicyEnvironment.OldObject] = CelDocument.Of(a.OldObject?.Document),
            [PolicyEnvironment.Request] = CelDocument.Of(request),
            [PolicyEnvironment.Namespace] = CelDocument.Of(space),
            [PolicyEnvironment.Params] = CelDocument.Of(parameters),
            [PolicyEnvironment.Authorizer] = AuthorizerLibrary.Of(authorizer),
            [PolicyEnvironment.RequestResource] = AuthorizerLibrary.Of(authorizer, new CelAccess
            {
                Group = a.Resource.Group,
                Resource = a.Resource.Resource,
                Subresource = a.Subresource,
                Namespace = a.ObjectNamespace,
                Name = a.ObjectName,
            }),
            [PolicyEnvironment.Variables] = new LazyVariables(this),
        };
    }

    public bool ExceededOwnLimit => _budget.ExceededOwnLimit;

    /// <summary>The value, or an error.</summary>
    public async ValueTask<CelValue> EvaluateAsync(PolicyExpression expression)
    {
        while (true)
        {
            try
            {
                return Evaluate(expression);
            }
            catch (PendingDecisionException e)
            {
                _budget.Left -= DecisionCost + e.Spent;
                _context.PolicyCost += e.Spent;
                await _authorizer.DecideAsync(e.Access);
            }
        }
    }

    private CelValue Evaluate(PolicyExpression expression)
    {
        _context.PolicyCost += EvaluationCost;
        if (expression.Program is null) return CelValue.Fail($"compilation error: {expression.Error}");
        if (_budget.Left <= 0) return CelValue.Fail(OutOfBudget);
        if (!_inputs.TryGetValue(expression.Environment, out var inputs))
            _inputs[expression.Environment] = inputs = [.. expression.Environment.Variables.Select(v => _values[v.Name])];
        var outcome = ExpensiveExpressions.Evaluate(
            _context.Namespace, expression.Program, inputs, CelLimits.CostOfCall, _context.PolicyCost, _context.Cancellation);
        _context.PolicyCost += outcome.Spent + (outcome.Value.IsError ? outcome.Value.Error!.Length : 0);
        _budget.Charge(outcome);
        if (_budget.Left <= 0) return CelValue.Fail(OutOfBudget);
        if (outcome.Value.Error is not { } error) return outcome.Value;
        var quoted = LongText.Shorten(expression.Text);
        return CelValue.Fail($"expression '{quoted}' resulted in error: {LongText.Shorten(error, ErrorEndLength)}");
    }

    /// <summary>The policy's own variables, each of which is evaluated when it is first used.</summary>
    private sealed class LazyVariables(PolicyScope scope) : CelMap
    {
        private readonly Dictionary<string, CelValue> _known = new(StringComparer.Ordinal);
        private int _depth;

        public override int Count => scope._policy.Variables.Count;

        public override bool IsLazy => true;

        public override IEnumerable<CelValue> Keys(CelBudget? budget) => scope._policy.Variables.Keys.Select(k => (CelValue)k);

        public override bool TryGet(in CelValue key, out CelValue value)
        {
            value = default;
            return key.Kind == CelKind.String && TryGetField(key.AsString, out value);
        }

        public override bool TryGetField(string name, out CelValue value)
        {
            if (_known.TryGetValue(name, out value)) return true;
            if (!scope._policy.Variables.TryGetValue(name, out var expression)) return false;
            value = Evaluate(expression);
            if (value.IsError) value = CelValue.Fail($"composited variable \"{name}\" fails to evaluate: {value.Error}");
            _known[name] = value;
            return true;
        }

        private CelValue Evaluate(PolicyExpression expression)
        {
            if (_depth == VariableDepth || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            {
                scope._budget.MarkOwnLimitExceeded();
                return CelValue.Fail("variables refer to each other too deeply");
            }

            // The enclosing evaluation is charged only when it ends, so reserve what it has spent.
            var (budget, reserved) = (scope._budget, CelProgram.SpentByCaller);
            budget.Left -= reserved;
            _depth++;
            try
            {
                var value = scope.Evaluate(expression);
                return budget.Left > 0 ? value : throw new CelLimitException(); // an error value would let the enclosing evaluation go on
            }
            finally
            {
                _depth--;
                if (budget.Left > 0) budget.Left += reserved;
            }
        }
    }
}
