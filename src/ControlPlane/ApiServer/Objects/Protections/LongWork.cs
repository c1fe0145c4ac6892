using System.Runtime.ExceptionServices;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Objects.Protections;

/// <summary>A kind of work that can take long in a small request, which has one seat and no spare thread. Such requests take turns, and
/// the pool gets threads for those that wait, so that other requests and the responses of the store do not time out.</summary>
internal sealed class LongWork(SemaphoreSlim turns)
{
    public static readonly Limit Running = new("expensive-work", 1, "tasks")
    {
        Amount = "one task for each processor, and half of them for one namespace",
        Rule = "Four kinds of work take turns, each on its own: expensive CEL and schema checks, defaults of large custom "
            + "objects, printing of large responses, and parsing of texts above 128 KiB. The others wait.",
        InKubernetes = "The Go scheduler interrupts long work.",
    };

    /// <summary>The size above which JSON must be parsed with <see cref="Parse"/>.</summary>
    public const int LargeTextBytes = 128 * 1024;

    private static readonly LongWork Parsing = new(new SemaphoreSlim(Environment.ProcessorCount));

    /// <summary>Work within other work, such as a variable of a policy, uses the same turn.</summary>
    [ThreadStatic]
    private static bool _hasTurn;

    /// <summary>Owners are spread over these by their hash. Each can use half of the turns.</summary>
    private readonly SemaphoreSlim[] _shares = [.. Enumerable.Range(0, 256).Select(_ => new SemaphoreSlim((turns.CurrentCount + 1) / 2))];

    public static bool HasTurn => _hasTurn;

    public static LongWork Expressions { get; } = new(new SemaphoreSlim(Environment.ProcessorCount));

    public static LongWork Decoding { get; } = new(new SemaphoreSlim(Environment.ProcessorCount));

    public static LongWork Printing { get; } = new(new SemaphoreSlim(Environment.ProcessorCount));

    /// <summary>Parses a large text in turn, on a thread that ends with it. The JSON parser leaves up to twenty times the size of a text in
    /// the array pool of its thread. Under load the thread pool has hundreds of threads, which would keep gigabytes.</summary>
    public static T Parse<T>(string? owner, Func<T> parse) => Parsing.InTurn(owner, () =>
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

    public static string NamespaceOf(ReadOnlySpan<byte> json) => JsonMember.Text(JsonMember.Metadata(json), "namespace"u8);

    public void InTurn(string? owner, Action work) => InTurn(owner, () =>
    {
        work();
        return true;
    });

    /// <summary>The pool has one more thread until the work is done.</summary>
    /// <param name="owner">Usually a namespace. Work first waits for other work of its owner, so that one with many requests delays only
    /// itself. Null can use all turns.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled before the work began.</exception>
    public T InTurn<T>(string? owner, Func<T> work, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_hasTurn)
            return work();
        SemaphoreSlim? share = owner is null ? null : _shares[(uint)owner.GetHashCode(StringComparison.Ordinal) % _shares.Length];
        bool hasShare = false;
        SpareThreads.Change(1);
        try
        {
            if (share?.CurrentCount == 0 || turns.CurrentCount == 0)
                Running.Touched();
            share?.Wait(cancellationToken);
            hasShare = true;
            turns.Wait(cancellationToken);
            _hasTurn = true;
            return work();
        }
        finally
        {
            if (_hasTurn)
                turns.Release();
            if (hasShare)
                share?.Release();
            _hasTurn = false;
            SpareThreads.Change(-1);
        }
    }
}
