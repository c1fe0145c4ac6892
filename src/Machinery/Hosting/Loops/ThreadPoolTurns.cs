namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>Throttles callers while the thread pool is busy.</summary>
public static class ThreadPoolTurns
{
    /// <summary>Yields to the thread pool once. The semaphore limits how many callers are queued there at a time, so other work
    /// waits behind only a few of them. It is released before the caller continues, so a slow caller delays nobody.</summary>
    public static async ValueTask TakeTurnAsync(this SemaphoreSlim turns, CancellationToken cancellationToken)
    {
        await turns.WaitAsync(cancellationToken).ConfigureAwait(false);
        await Task.Yield();
        turns.Release();
    }
}
