namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>Paces work by the speed of the thread pool.</summary>
public static class ThreadPoolTurns
{
    /// <summary>Passes once through the queue of the thread pool. The semaphore limits how many callers are in that queue, so other work
    /// waits behind only a few of them. It is released before the caller continues, so a slow caller delays nobody.</summary>
    public static async ValueTask TakeTurnAsync(this SemaphoreSlim turns, CancellationToken cancellationToken)
    {
        await turns.WaitAsync(cancellationToken).ConfigureAwait(false);
        await Task.Yield();
        turns.Release();
    }
}
