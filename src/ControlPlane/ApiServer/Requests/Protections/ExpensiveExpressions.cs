using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.Machinery.Api.Cel;

namespace MiniKube.ControlPlane.ApiServer.Requests.Protections;

/// <summary>Rules and policies count as <see cref="LongWork"/> once their cost reaches <see cref="HighCost"/>.</summary>
internal static class ExpensiveExpressions
{
    /// <summary>Several milliseconds.</summary>
    private const long HighCost = 200_000;

    /// <summary>The cost at which an evaluation is stopped and restarted in the queue for expensive work.</summary>
    public const long TrialCost = 50_000;

    extension(RequestContext c)
    {
        /// <summary>The cost of all policies and match conditions so far, plus the bytes of their parameters and of the objects that they
        /// have changed. It decides whether the request takes turns with other expensive ones, and is not limited.</summary>
        public long PolicyCost
        {
            get => CostOf(c).Value;
            set => CostOf(c).Value = value;
        }
    }

    /// <param name="spent">What the earlier expressions of the object or the request have cost.</param>
    public static CelOutcome Evaluate(
        string ns, CelProgram program, CelValue[] inputs, long costLimit, long spent, CancellationToken cancellationToken) =>
        spent < HighCost && program.Evaluate(inputs, costLimit, TrialCost, cancellationToken) is { Spent: < TrialCost } cheap
            ? cheap
            : LongWork.HasTurn ? program.Evaluate(inputs, costLimit, cancellationToken: cancellationToken) // avoids allocating a closure
            : InTurn(ns, program, inputs, costLimit, cancellationToken);

    /// <summary>Parsing or changing an object for a policy.</summary>
    public static T Run<T>(RequestContext c, int bytes, Func<T> work) => Run(c.Namespace, c.PolicyCost += bytes, work, c.Cancellation);

    /// <summary>Runs the work in one turn, which all its evaluations share.</summary>
    public static T Run<T>(string ns, long spent, Func<T> work, CancellationToken cancellationToken) =>
        spent < HighCost ? work() : LongWork.Expressions.InTurn(ns, work, cancellationToken);

    private static CelOutcome InTurn(
        string ns, CelProgram program, CelValue[] inputs, long costLimit, CancellationToken cancellationToken) =>
        LongWork.Expressions.InTurn(ns, () => program.Evaluate(inputs, costLimit, cancellationToken: cancellationToken), cancellationToken);

    /// <summary>A derived context does not share the cost of its parent, because several can run at the same time.</summary>
    private static Cost CostOf(RequestContext c)
    {
        if (c.Features.Get<Cost>() is not { } cost || cost.Context != c)
            c.Features.Set(cost = new Cost(c));
        return cost;
    }

    private sealed class Cost(RequestContext context)
    {
        public RequestContext Context => context;

        public long Value { get; set; }
    }
}
