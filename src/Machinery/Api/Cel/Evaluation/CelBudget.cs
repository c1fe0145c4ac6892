using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>What one evaluation has spent. The cost is Kubernetes' measure, which prices some operations far below what they take:
/// comparing nested lists, replacing with a long text, or reading one. Those are held by a second measure, <see cref="Work"/>.</summary>
public sealed class CelBudget
{
    private const int CharactersPerStep = 4;
    private const int ShortestCounted = 32;

    private long _limit;
    private long _spendLimit;
    private long _workLimit;
    private long _work;
    private long _nominalCost;

    public long Cost { get; private set; }

    /// <summary>The part of the cost that Kubernetes is certain to count too. It counts less for many other operations, such as constant
    /// lists and calls with dynamic arguments.</summary>
    internal long ExactCost { get; private set; }

    /// <summary>Where Kubernetes and the specification of the language differ, the evaluation follows Kubernetes.</summary>
    internal bool IsKubernetes { get; init; }

    /// <summary>The regular expressions that the program has as literals. Their size is limited, and is not paid for.</summary>
    internal PatternSet? Patterns { get; init; }

    /// <summary>Checked by <see cref="Work"/> and in each step of a loop, so that even uncounted work ends with the request.</summary>
    internal CancellationToken Cancellation { get; set; }

    /// <summary>What <see cref="Work"/> still accepts.</summary>
    internal long WorkLeft => _work;

    /// <summary>The budget used so far: the cost of the expression or of the text it has created, whichever is higher.</summary>
    public long Spent => Math.Max(Cost - _nominalCost, (_workLimit - _work) / CelLimits.WorkPerCost);

    /// <exception cref="CelLimitException">The cost exceeds the limit.</exception>
    public void Charge(long cost)
    {
        Cost += cost;
        if (Cost > _limit || Cost - _nominalCost > _spendLimit) throw new CelLimitException();
    }

    internal void Charge(long cost, ChargeKind kind)
    {
        if (kind != ChargeKind.Approximate) ExactCost += cost;
        if (kind == ChargeKind.Nominal) _nominalCost += cost;
        Charge(cost);
    }

    /// <summary>Everything that goes down into nested values calls this at each level.</summary>
    /// <param name="steps">Characters created or values compared.</param>
    /// <exception cref="CelLimitException">The evaluation creates or compares too much, whatever its cost, or values nest so deep that the
    /// stack would overflow.</exception>
    public void Work(long steps)
    {
        Cancellation.ThrowIfCancellationRequested();
        _work -= steps;
        if (_work < 0 || steps < 0 || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) throw new CelLimitException();
    }

    /// <summary>Counts a value that was read. The characters of a text are counted whenever a function takes it.</summary>
    public void Read(in CelValue value)
    {
        if (StepsToRead(value) is > 0 and var steps) Work(steps);
    }

    /// <summary>An error counts more than a text: it has been created, and the evaluation goes on if something hides it.</summary>
    internal static long StepsToRead(in CelValue value) => value.Kind switch
    {
        CelKind.String => value.AsString.Length >= ShortestCounted ? value.AsString.Length / CharactersPerStep : 0,
        CelKind.Bytes => value.AsBytes.Length / CharactersPerStep,
        CelKind.Object => (value.AsObject as CelObject)?.StepsToRead ?? 0,
        CelKind.Error => 4L * value.Error!.Length,
        _ => 0,
    };

    internal void Reset(long limit, long spendLimit = long.MaxValue)
    {
        (Cost, ExactCost, _nominalCost, _limit, _spendLimit) = (0, 0, 0, limit, spendLimit);
        _work = _workLimit = Math.Min(CelLimits.CreatedCharacters / CelLimits.WorkPerCost, spendLimit) * CelLimits.WorkPerCost;
    }
}

/// <summary>What the cost of a call stands for.</summary>
internal enum ChargeKind
{
    /// <summary>Kubernetes may count less.</summary>
    Approximate,

    /// <summary>Kubernetes counts the same.</summary>
    Exact,

    /// <summary>Kubernetes counts the same, but the work is not done by the evaluation, so it is not counted as spent.</summary>
    Nominal,
}

/// <summary>Thrown by the host from within an evaluation that it will start again later.</summary>
public abstract class CelRestartException : Exception
{
    /// <summary>What all evaluations that this exception has ended had spent.</summary>
    public long Spent { get; private set; }

    /// <summary>Returns false, for use in an exception filter. Rethrowing in each nested evaluation would fill the stack.</summary>
    internal bool Add(long spent)
    {
        Spent += spent;
        return false;
    }
}

/// <summary>Ends an evaluation that costs more than it may. <c>||</c> does not hide this error, so it is not a value.</summary>
public sealed class CelLimitException() : Exception(Text)
{
    public const string Text = "operation cancelled: actual cost limit exceeded";
}
