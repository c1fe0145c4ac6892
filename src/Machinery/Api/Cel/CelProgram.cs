using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Cel;

/// <summary>What an evaluation returned, and what it cost.</summary>
/// <param name="Value">An error where the evaluation failed, or cost more than it may.</param>
/// <param name="Cost">As Kubernetes counts it.</param>
/// <param name="Spent">What it takes from the budget of an object or a request: more than the cost if the evaluation took longer than its
/// cost says.</param>
public readonly record struct CelOutcome(CelValue Value, long Cost, long Spent)
{
    /// <summary>The evaluation was stopped at a limit that it might not have reached in Kubernetes.</summary>
    public bool ExceededOwnLimit { get; init; }
}

/// <summary>A compiled expression. Thread-safe.</summary>
public sealed class CelProgram
{
    /// <summary>The budget of the innermost evaluation on this thread.</summary>
    [ThreadStatic]
    private static CelBudget? _running;

    private readonly Node _root;
    private readonly int _slots;
    private readonly PatternSet _patterns;
    private Frame? _idle;

    internal CelProgram(string text, CelType resultType, Node root, int slots, CelRange estimatedCost, PatternSet patterns) =>
        (Text, ResultType, _root, _slots, EstimatedCost, _patterns) = (text, resultType, root, slots, estimatedCost, patterns);

    /// <summary>What the evaluation that calls this, for example through a lazy map, has spent so far.</summary>
    public static long SpentByCaller => _running?.Spent ?? 0;

    public string Text { get; }

    /// <inheritdoc cref="CelBudget.IsKubernetes"/>
    internal bool IsKubernetes { get; init; }

    /// <summary>Dynamic where only an evaluation can tell.</summary>
    public CelType ResultType { get; }

    /// <summary>What an evaluation costs for the smallest and for the largest values that the variables' types allow.</summary>
    public CelRange EstimatedCost { get; }

    /// <param name="inputs">The values of the environment's variables, in its order.</param>
    /// <param name="costLimit">An evaluation that costs more fails.</param>
    /// <param name="spendLimit">The same for <see cref="CelOutcome.Spent"/>, which is then at least this limit.</param>
    /// <exception cref="OperationCanceledException">Cancellation is not an error value, because a failure policy could ignore that.
    /// </exception>
    public CelOutcome Evaluate(
        CelValue[] inputs, long costLimit = CelLimits.CostOfCall, long spendLimit = long.MaxValue,
        CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var frame = Interlocked.Exchange(ref _idle, null) ?? new Frame(_slots, _patterns, IsKubernetes);
        frame.Begin(inputs, costLimit, spendLimit, cancellationToken);
        var enclosing = _running;
        _running = frame.Budget;
        try
        {
            var value = _root.Evaluate(frame);
            if (value.IsError) value = CelValue.Fail(LongText.Shorten(value.Error!));
            return new CelOutcome(value, frame.Budget.Cost, frame.Budget.Spent);
        }
        catch (Exception e) when (e is CelLimitException or InsufficientExecutionStackException)
        {
            return new CelOutcome(CelValue.Fail(CelLimitException.Text), frame.Budget.Cost, frame.Budget.Spent)
            {
                ExceededOwnLimit = frame.Budget.ExactCost <= CelLimits.CostOfCall,
            };
        }
        catch (CelRestartException e) when (e.Add(frame.Budget.Spent))
        {
            throw;
        }
        finally
        {
            _running = enclosing;
            frame.End();
            _idle = frame;
        }
    }
}
