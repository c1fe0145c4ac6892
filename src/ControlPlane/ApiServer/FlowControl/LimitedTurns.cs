using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Limits how many operations with the same key run at a time. An operation that takes longer than
/// <paramref name="longestTurn"/>, because it waits for a webhook or a client, continues but lets the next one start.</summary>
internal sealed class LimitedTurns(int atOnce, TimeSpan longestTurn, TimeProvider time)
{
    private readonly KeyedLocks _turns = new(atOnce);

    public async Task RunAsync(string key, Func<Task> operation, CancellationToken cancellationToken)
    {
        Task running;
        using (await _turns.EnterAsync(key, cancellationToken))
        {
            running = operation();
            await running.WaitAsync(longestTurn, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await running;
    }
}
