using MiniKube.Machinery.Api.Cel;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Rules and policies can compute for long on a small request, which has one seat and no spare thread. Such requests take turns,
/// and the pool gets threads for those that wait, so that other requests and the responses of the store do not time out.</summary>
internal static class ExpensiveExpressions
{
    /// <summary>Several milliseconds.</summary>
    private const long HighCost = 200_000;

    /// <summary>More than the seats of one user. The pool starts a thread only if there is work for it.</summary>
    private const int Threads = 160;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly SemaphoreSlim Turns = new(Environment.ProcessorCount);
    private static bool _hasThreads;

    /// <summary>The variables of a policy are evaluated within the turn of the expression that uses them.</summary>
    [ThreadStatic]
    private static bool _hasTurn;

    /// <param name="spent">What the earlier expressions of the object or the policy have cost.</param>
    public static CelOutcome Evaluate(CelProgram program, CelValue[] inputs, long costLimit, long spent)
    {
        CelOutcome outcome = spent < HighCost || _hasTurn ? program.Evaluate(inputs, costLimit) : InTurn(program, inputs, costLimit);
        if (spent + outcome.Spent >= HighCost && !Interlocked.Exchange(ref _hasThreads, true))
            _ = AddThreadsAsync();
        return outcome;
    }

    private static CelOutcome InTurn(CelProgram program, CelValue[] inputs, long costLimit)
    {
        Turns.Wait();
        _hasTurn = true;
        try
        {
            return program.Evaluate(inputs, costLimit);
        }
        finally
        {
            _hasTurn = false;
            Turns.Release();
        }
    }

    private static async Task AddThreadsAsync()
    {
        SpareThreads.Change(Threads);
        await Task.Delay(Period, TimeProvider.System);
        SpareThreads.Change(-Threads);
        Volatile.Write(ref _hasThreads, false);
    }
}
