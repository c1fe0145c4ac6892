namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>Limits how many operations with the same key run at a time. An operation that takes longer than
/// <paramref name="longestTurn"/> continues, but lets the next one start.</summary>
public sealed class LimitedTurns(int atOnce, TimeSpan longestTurn, TimeProvider time)
{
    private readonly KeyedLocks _turns = new(atOnce);

    public async Task RunAsync(string key, Func<Task> operation, CancellationToken cancellationToken)
    {
        Task running;
        using (await _turns.EnterAsync(key, cancellationToken).ConfigureAwait(false))
        {
            running = operation();
            await running.WaitAsync(longestTurn, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await running.ConfigureAwait(false);
    }
}
