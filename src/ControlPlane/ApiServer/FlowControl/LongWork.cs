using System.Runtime.ExceptionServices;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>A kind of work that can take long in a small request, which has one seat and no spare thread. Such requests take turns, and
/// the pool gets threads for those that wait, so that other requests and the responses of the store do not time out.</summary>
internal sealed class LongWork(SemaphoreSlim turns)
{
    /// <summary>The size above which JSON must be parsed with <see cref="Parse"/>.</summary>
    public const int LargeTextBytes = 128 * 1024;

    /// <summary>More than the seats of one user. The pool starts a thread only if there is work for it.</summary>
    private const int Threads = 160;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly LongWork Parsing = new(new SemaphoreSlim(Environment.ProcessorCount));
    private static bool _hasThreads;

    /// <summary>Work within other work, such as a variable of a policy, uses the same turn.</summary>
    [ThreadStatic]
    private static bool _hasTurn;

    /// <summary>Namespaces are spread over these by their hash. Each can use half of the turns.</summary>
    private readonly SemaphoreSlim[] _shares = [.. Enumerable.Range(0, 256).Select(_ => new SemaphoreSlim((turns.CurrentCount + 1) / 2))];

    public static LongWork Expressions { get; } = new(new SemaphoreSlim(Environment.ProcessorCount));

    public static LongWork Decoding { get; } = new(new SemaphoreSlim(Environment.ProcessorCount));

    public static LongWork Printing { get; } = new(new SemaphoreSlim(Environment.ProcessorCount));

    /// <summary>Adds the threads for a while, unless the pool has them.</summary>
    public static void AddThreads()
    {
        if (!Interlocked.Exchange(ref _hasThreads, true))
            _ = KeepThreadsAsync();
    }

    /// <summary>Parses a large text in turn, on a thread that ends with it. The JSON parser leaves up to twenty times the size of a text in
    /// the array pool of its thread. Under load the thread pool has hundreds of threads, which would keep gigabytes.</summary>
    public static T Parse<T>(Func<T> parse) => Parsing.InTurn(() =>
    {
        T result = default!;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            _hasTurn = true;
            try
            {
                result = parse();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
        return result;
    });

    public void InTurn(Action work) => InTurn(() =>
    {
        work();
        return true;
    });

    /// <summary>Work first waits for other work of its namespace, so that a namespace with many requests delays only itself.</summary>
    public T InTurn<T>(string ns, Func<T> work)
    {
        if (_hasTurn)
            return work();
        SemaphoreSlim share = _shares[(uint)ns.GetHashCode(StringComparison.Ordinal) % _shares.Length];
        if (share.CurrentCount == 0)
            AddThreads();
        share.Wait();
        try
        {
            return InTurn(work);
        }
        finally
        {
            share.Release();
        }
    }

    public T InTurn<T>(Func<T> work)
    {
        if (_hasTurn)
            return work();
        if (turns.CurrentCount <= 1)
            AddThreads();
        turns.Wait();
        if (turns.CurrentCount == 0)
            AddThreads(); // their period may have ended while others are still waiting
        _hasTurn = true;
        try
        {
            return work();
        }
        finally
        {
            _hasTurn = false;
            turns.Release();
        }
    }

    private static async Task KeepThreadsAsync()
    {
        SpareThreads.Change(Threads);
        await Task.Delay(Period, TimeProvider.System);
        SpareThreads.Change(-Threads);
        Volatile.Write(ref _hasThreads, false);
    }
}
