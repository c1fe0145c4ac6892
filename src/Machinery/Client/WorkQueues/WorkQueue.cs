using System.Threading.Channels;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>Keys that wait to be processed. A key is in the queue at most once and is processed by at most one worker. If it is added while
/// a worker has it, it returns to the queue after <see cref="Done"/>.</summary>
public sealed class WorkQueue<TKey>
    where TKey : notnull
{
    private const int MostWorkers = 256;

    /// <summary>Workers are added gradually, so a queue has many only if its work is slow or rate limited.</summary>
    private const int WorkersPerStep = 5;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly HashSet<TKey> _waiting = [];
    private readonly Dictionary<TKey, int> _failures = [];
    private readonly DelayedKeys<TKey> _delayed;
    private readonly RetryBackoff _backoff;
    private readonly Func<TKey, string>? _groupOf;
    private readonly Func<string, bool> _mayStart;
    private readonly KeysInTurns<TKey> _order = new();
    private readonly KeyRateLimiter<TKey>? _limiter;

    // Waiting keys that have exceeded their rate. Unlike a delay, this wait cannot be cancelled.
    private readonly DelayedKeys<TKey> _throttled;

    // The keys that workers have, with their groups.
    private readonly Dictionary<TKey, string> _working = [];

    // The keys whose work has started since the last step.
    private readonly HashSet<TKey> _recent = [];

    // Set only while keys wait for the next step.
    private readonly DelayedKeys<bool> _nextStep;

    // The keys whose delay was cancelled while a worker had them.
    private readonly HashSet<TKey> _cancelled = [];

    // Wakes one worker. If it finds a key, it wakes the next.
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private volatile int _count;

    /// <param name="groupOf">Groups of keys take turns, so that one with much work does not delay the others. It is called with the
    /// queue's lock held. Null for a single group.</param>
    /// <param name="rate">How often the same key can run; null for no limit.</param>
    public WorkQueue(TimeProvider time, RetryBackoff? backoff = null, Func<TKey, string>? groupOf = null, KeyRate? rate = null)
    {
        _mayStart = group => _working.Count < Workers || (Workers != 1 && !_working.ContainsValue(group));
        _groupOf = groupOf;
        _backoff = backoff ?? RetryBackoff.Default;
        _delayed = new DelayedKeys<TKey>(time, Add);
        _limiter = rate is null ? null : new KeyRateLimiter<TKey>(rate, time);
        _throttled = new DelayedKeys<TKey>(time, key => { lock (_gate) MakeReady(key); });
        _nextStep = new DelayedKeys<bool>(time, _ => TakeStep());
    }

    /// <summary>The number of keys that are ready, without delayed ones.</summary>
    public int Count => _count;

    /// <summary>See <see cref="ReconcileLoop.RunAsync"/>.</summary>
    internal int Workers { get; set; } = MostWorkers;

    /// <summary>The part of <see cref="Count"/> that belongs to one group.</summary>
    public int CountOf(string group)
    {
        lock (_gate) return _order.CountOf(group);
    }

    public void Add(TKey key)
    {
        lock (_gate)
        {
            if (_waiting.Add(key) && !_working.ContainsKey(key)) Schedule(key);
        }
    }

    /// <summary>Adds the key after a delay. If it is added several times, the earliest time counts.</summary>
    public void AddAfter(TKey key, TimeSpan delay)
    {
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
            if (_working.ContainsKey(key)) _cancelled.Add(key);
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
                _count--;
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
                if (_recent.Count >= Workers + WorkersPerStep)
                {
                    if (_count > 0) _nextStep.Add(true, Step);
                }
                else if (_working.Count < MostWorkers && _order.Dequeue(_mayStart) is var (key, group))
                {
                    _waiting.Remove(key);
                    _working.Add(key, group);
                    _recent.Add(key);
                    if (--_count > 0) _wake.Writer.TryWrite(true);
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
            _working.Remove(key);
            _recent.Remove(key);
            if (_cancelled.Remove(key)) DropDelay(key);
            if (_waiting.Contains(key)) Schedule(key);
            if (_count > 0) _wake.Writer.TryWrite(true);
        }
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
        _failures.Remove(key);
    }

    private void TakeStep()
    {
        lock (_gate) _recent.Clear();
        _wake.Writer.TryWrite(true);
    }

    private void Schedule(TKey key)
    {
        if (_limiter?.Reserve(key) is { Ticks: > 0 } wait) _throttled.Add(key, wait);
        else MakeReady(key);
    }

    private void MakeReady(TKey key)
    {
        _order.Enqueue(key, _groupOf?.Invoke(key) ?? "");
        _count++;
        _wake.Writer.TryWrite(true);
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
