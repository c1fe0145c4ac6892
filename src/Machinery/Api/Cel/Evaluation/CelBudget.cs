using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>What one evaluation has spent. The cost is Kubernetes' measure, which prices some operations far below what they take:
/// comparing nested lists, replacing with a long text, or reading one. Those are held by a second measure, <see cref="Work"/>.</summary>
public sealed class CelBudget
{
    private long _limit;
    private long _work;

    public long Cost { get; private set; }

    /// <summary>The regular expressions that the program has as literals. Their size is limited, and is not paid for.</summary>
    internal PatternSet? Patterns { get; init; }

    /// <summary>What <see cref="Work"/> still accepts.</summary>
    internal long WorkLeft => _work;

    /// <summary>The budget used so far: the cost of the expression or of the text it has created, whichever is higher.</summary>
    public long Spent => Math.Max(Cost, (CelLimits.CreatedCharacters - _work) / CelLimits.WorkPerCost);

    /// <exception cref="CelLimitException">The cost exceeds the limit.</exception>
    public void Charge(long cost)
    {
        Cost += cost;
        if (Cost > _limit) throw new CelLimitException();
    }

    /// <summary>Everything that goes down into nested values calls this at each level.</summary>
    /// <param name="steps">Characters created or values compared.</param>
    /// <exception cref="CelLimitException">The evaluation creates or compares too much, whatever its cost, or values nest so deep that the
    /// stack would overflow.</exception>
    public void Work(long steps)
    {
        _work -= steps;
        if (_work < 0 || steps < 0 || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) throw new CelLimitException();
    }

    /// <summary>Counts a value that was read. The characters of a text are counted whenever a function takes it.</summary>
    public void Read(in CelValue value)
    {
        const int charactersPerStep = 4;
        const int shortestCounted = 32;
        if (value.Kind == CelKind.String && value.AsString.Length >= shortestCounted) Work(value.AsString.Length / charactersPerStep);
        else if (value.Kind == CelKind.Bytes) Work(value.AsBytes.Length / charactersPerStep);
    }

    internal void Reset(long limit) => (Cost, _limit, _work) = (0, limit, CelLimits.CreatedCharacters);
}

/// <summary>Ends an evaluation that costs more than it may. <c>||</c> does not hide this error, so it is not a value.</summary>
public sealed class CelLimitException() : Exception("operation cancelled: actual cost limit exceeded");
