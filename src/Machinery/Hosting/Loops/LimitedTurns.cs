namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>Limits how many operations with the same key run at a time. An operation that takes longer than
/// <paramref name="longestTurn"/> continues, but lets the next one start.</summary>
/// <param name="inTotal">The limit for all keys together, if there is one.</param>
public sealed class LimitedTurns(int atOnce, TimeSpan longestTurn, TimeProvider time, int? inTotal = null)
{
    private readonly KeyedLocks _turns = new(atOnce);
    private readonly KeyedLocks? _all = inTotal is { } total ? new(total) : null;

    public async Task RunAsync(string key, Func<Task> operation, CancellationToken cancellationToken)
    {
        Task running;
        using (await _turns.EnterAsync(key, cancellationToken).ConfigureAwait(false))
        using (_all is null ? null : await _all.EnterAsync("", cancellationToken).ConfigureAwait(false))
        {
            running = operation();
            await running.WaitAsync(longestTurn, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await running.ConfigureAwait(false);
    }
}
