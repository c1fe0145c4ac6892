using System.Threading.Channels;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>Keys that wait to be processed. A key is in the queue at most once and is processed by at most one worker. If it is added while
/// a worker has it, it returns to the queue after <see cref="Done"/>. An <see cref="IQueueOrder{TKey}"/> decides which key is next.
/// </summary>
public sealed class WorkQueue<TKey>
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly IQueueOrder<TKey> _order;

    // The keys that are in the order, or will be when their worker is done.
    private readonly HashSet<TKey> _waiting = [];
    private readonly HashSet<TKey> _working = [];
    private readonly Dictionary<TKey, int> _failures = [];
    private readonly KeyCauses<TKey> _causes = new();
    private readonly DelayedKeys<TKey> _delayed;
    private readonly RetryBackoff _backoff;
    private readonly TimeProvider _time;

    // The keys whose delay was cancelled while a worker had them.
    private readonly HashSet<TKey> _cancelled = [];

    // Wakes one worker. If it finds a key, it wakes the next.
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>A queue in the order of arrival.</summary>
    public WorkQueue(TimeProvider time)
        : this(new ArrivalOrder<TKey>(), time)
    {
    }

    /// <inheritdoc cref="WorkQueue{TKey}(TimeProvider)"/>
    public WorkQueue(TimeProvider time, RetryBackoff? backoff)
        : this(new ArrivalOrder<TKey>(), time, backoff)
    {
    }

    public WorkQueue(IQueueOrder<TKey> order, TimeProvider time, RetryBackoff? backoff = null)
    {
        (_order, _time, _backoff) = (order, time, backoff ?? RetryBackoff.Default);
        _delayed = new DelayedKeys<TKey>(time, Add);
        order.OnReady(Wake);
    }

    /// <summary>The number of keys that are ready, without delayed ones.</summary>
    public int Count => _order.Count;

    /// <summary>Whether no key is ready, and no worker has one.</summary>
    public bool IsIdle
    {
        get
        {
            lock (_gate) return _waiting.Count == 0 && _working.Count == 0;
        }
    }

    /// <summary>The label <c>name</c> of the <c>workqueue_</c> metrics, unique in the process. Without it, there are none.</summary>
    public string? Name
    {
        get => Metrics?.Name;
        init => Metrics = value is null ? null : new QueueMetrics<TKey>(value, _gate, _time);
    }

    internal QueueMetrics<TKey>? Metrics { get; private init; }

    /// <summary>See <see cref="ReconcileLoop.RunAsync"/>.</summary>
    internal int Workers { get; set; } = 256;

    public void Add(TKey key)
    {
        lock (_gate)
        {
            _causes.Add(key, TraceStep.Current);
            if (!_waiting.Add(key)) return;
            Metrics?.Added(key);
            if (_working.Contains(key)) return;
            _order.Push(key);
            Wake();
        }
    }

    /// <summary>Adds the key after a delay. If it is added several times, the earliest time counts.</summary>
    public void AddAfter(TKey key, TimeSpan delay)
    {
        Metrics?.Delayed();
        if (delay <= TimeSpan.Zero) Add(key);
        else _delayed.Add(key, delay);
    }

    /// <summary>Cancels the delayed addition of the key, including one that its current worker still requests, and forgets its
    /// failures. Call it when an object is deleted, because its key could otherwise be kept for years.</summary>
    public void CancelDelay(TKey key)
    {
        lock (_gate)
        {
            DropDelay(key);
            if (_working.Contains(key)) _cancelled.Add(key);
        }
    }

    /// <summary>Removes keys that are ready. It visits all of them with the queue's lock held.</summary>
    public void RemoveWhere(Func<TKey, bool> matches)
    {
        lock (_gate)
        {
            foreach (var key in _order.RemoveWhere(matches))
            {
                _waiting.Remove(key);
                _failures.Remove(key);
                _causes.Take(key);
                Metrics?.Removed(key);
            }
        }
    }

    /// <summary>Adds the key after a delay that doubles with each call until <see cref="Forget"/>.</summary>
    public void AddRateLimited(TKey key)
    {
        int failures;
        lock (_gate)
        {
            failures = _failures.GetValueOrDefault(key);
            _failures[key] = failures + 1;
        }

        AddAfter(key, _backoff.After(failures));
    }

    /// <summary>How often <see cref="AddRateLimited"/> was called for the key since the last <see cref="Forget"/>.</summary>
    public int Failures(TKey key)
    {
        lock (_gate) return _failures.GetValueOrDefault(key);
    }

    /// <summary>Resets the key's delay.</summary>
    public void Forget(TKey key)
    {
        lock (_gate) _failures.Remove(key);
    }

    /// <summary>Waits for the next key. The caller must call <see cref="Done"/> for it.</summary>
    public async ValueTask<TKey> GetAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        while (true)
        {
            lock (_gate)
            {
                if (_order.TryPop(Workers, _working.Count, out var key))
                {
                    _waiting.Remove(key);
                    _working.Add(key);
                    Metrics?.Started(key);
                    Wake();
                    return key;
                }
            }

            await _wake.Reader.ReadAsync(cancellationToken);
        }
    }

    public void Done(TKey key)
    {
        lock (_gate)
        {
            // Reading a clock for tests runs its due timers, which may add the key. So it counts as working until that is over.
            Metrics?.Done(key);
            _order.Done(key);
            _working.Remove(key);
            if (_cancelled.Remove(key)) DropDelay(key);
            if (_waiting.Contains(key)) _order.Push(key);
            Wake();
        }
    }

    /// <summary>Makes the next processing of the key a part of the current trace, although a timer adds it. Not for periodic work, whose
    /// trace would never end.</summary>
    public void ContinueTrace(TKey key)
    {
        TraceStep.Current?.Propagate(); // a step that is recorded lets go of its own causes
        lock (_gate) _causes.Add(key, TraceStep.Current);
    }

    /// <summary>Returns the steps of a trace that have added the key since the last call. Work that a timer adds has none.</summary>
    public IReadOnlyList<TraceStep> TakeCauses(TKey key)
    {
        lock (_gate) return _causes.Take(key);
    }

    /// <summary>Retries the key after a delay, for the same causes.</summary>
    internal void Retry(TKey key, IReadOnlyList<TraceStep> causes)
    {
        lock (_gate)
        {
            foreach (var cause in causes) _causes.Add(key, cause);
        }

        AddRateLimited(key);
    }

    /// <summary>Until its last delay has passed, the timer keeps the queue alive, and with it the controller and its caches.</summary>
    internal void DropDelays()
    {
        lock (_gate)
        {
            _delayed.Clear();
            _failures.Clear();
        }
    }

    /// <summary>The delay may be that of a retry, and then no worker would call <see cref="Forget"/>.</summary>
    private void DropDelay(TKey key)
    {
        _delayed.Remove(key);
        if (!_waiting.Contains(key)) _causes.Take(key);
        _failures.Remove(key);
    }

    private void Wake()
    {
        if (_order.Count > 0) _wake.Writer.TryWrite(true);
    }
}

/// <summary>Delays between attempts: <see cref="First"/>, doubled each time, up to <see cref="Longest"/>.</summary>
public sealed record RetryBackoff(TimeSpan First, TimeSpan Longest)
{
    public static RetryBackoff Default { get; } = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(60));

    /// <param name="failures">The number of earlier failures.</param>
    public TimeSpan After(int failures)
    {
        var delay = First.TotalSeconds * Math.Pow(2, Math.Min(failures, 40));
        return delay < Longest.TotalSeconds ? TimeSpan.FromSeconds(delay) : Longest;
    }
}
