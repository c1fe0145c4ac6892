using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>Limits how many operations with the same key run at a time. An operation that takes longer than
/// <paramref name="longestTurn"/> continues, but lets the next one start.</summary>
/// <param name="inTotal">The limit for all keys together, if there is one.</param>
[Obsolete("Use MiniKube.Machinery.Limits.KeyedConcurrency.")]
public sealed class LimitedTurns(int atOnce, TimeSpan longestTurn, TimeProvider time, int? inTotal = null)
{
    private readonly KeyedConcurrency _turns = new(limit: null, atOnce, inTotal);

    public Task RunAsync(string key, Func<Task> operation, CancellationToken cancellationToken) =>
        _turns.RunAsync(key, operation, longestTurn, time, cancellationToken);
}
