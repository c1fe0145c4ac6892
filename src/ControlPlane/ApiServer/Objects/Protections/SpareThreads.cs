namespace MiniKube.ControlPlane.ApiServer.Objects.Protections;

/// <summary>Adds a thread to the pool for each large request. The pool has one thread per processor and never interrupts its work, so a few
/// requests that compute for long would make all others wait, also the responses of the store, until those time out.</summary>
internal static class SpareThreads
{
    private const int Most = 64;

    private static readonly Lock Gate = new();
    private static int _requests;

    public static void Add(int requests)
    {
        lock (Gate)
        {
            int before = Math.Min(_requests, Most);
            _requests += requests;
            Change(Math.Min(_requests, Most) - before);
        }
    }

    public static void Change(int threads)
    {
        lock (Gate)
        {
            ThreadPool.GetMinThreads(out int workers, out int others);
            ThreadPool.SetMinThreads(workers + threads, others);
        }
    }
}
