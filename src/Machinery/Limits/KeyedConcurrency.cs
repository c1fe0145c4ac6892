namespace MiniKube.Machinery.Limits;

/// <summary>Limits how many operations with the same key run at a time. The others wait, in the order of their arrival. A key takes
/// memory only while it is in use. Thread-safe.</summary>
/// <param name="limit">Null for a lock that protects data, and is not a limit.</param>
/// <param name="perKey">In place of <see cref="Limit.Max"/>. Without a limit, the default is one.</param>
/// <param name="inTotal">The number for all keys together, if there is one.</param>
public sealed class KeyedConcurrency(Limit? limit, int? perKey = null, int? inTotal = null)
{
    private static readonly IDisposable Nothing = new Lease(null);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly int _perKey = perKey ?? (int)(limit?.Max ?? 1);
    private readonly KeyedConcurrency? _all = inTotal is null ? null : new(limit, inTotal);

    /// <summary>Waits for a turn, which ends when the result is disposed.</summary>
    /// <param name="key">Null for what is exempt.</param>
    public async Task<IDisposable> EnterAsync(string? key, CancellationToken cancellationToken)
    {
        if (key is null) return Nothing;
        var entry = Join(key);
        IDisposable? all = null;
        var hasTurn = false;
        try
        {
            var turn = entry.Turns.WaitAsync(cancellationToken);
            await (turn.IsCompleted ? turn : RecordWaitAsync(turn)).ConfigureAwait(false);
            hasTurn = true;
            if (_all is not null) all = await _all.EnterAsync("", cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Leave(key, entry, hasTurn);
            throw;
        }

        return new Lease(() =>
        {
            all?.Dispose();
            Leave(key, entry, hasTurn: true);
        });
    }

    /// <summary>Runs an operation in a turn. If it takes longer than <paramref name="longestTurn"/>, it continues, but lets the next one
    /// start.</summary>
    public async Task RunAsync(string? key, Func<Task> operation, TimeSpan longestTurn, TimeProvider time,
        CancellationToken cancellationToken)
    {
        Task running;
        using (await EnterAsync(key, cancellationToken).ConfigureAwait(false))
        {
            running = operation();
            await running.WaitAsync(longestTurn, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await running.ConfigureAwait(false);
    }

    private async Task RecordWaitAsync(Task turn)
    {
        var start = Environment.TickCount64;
        limit?.Touched();
        try
        {
            await turn.ConfigureAwait(false);
        }
        finally
        {
            limit?.Waited(TimeSpan.FromMilliseconds(Environment.TickCount64 - start));
        }
    }

    private Entry Join(string key)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out var entry)) entry = _entries[key] = new Entry(_perKey);
            entry.Users++;
            return entry;
        }
    }

    private void Leave(string key, Entry entry, bool hasTurn)
    {
        if (hasTurn) entry.Turns.Release();
        lock (_gate)
        {
            if (--entry.Users > 0) return;
            _entries.Remove(key);
            entry.Dispose();
        }
    }

    private sealed class Entry(int turns) : IDisposable
    {
        public SemaphoreSlim Turns { get; } = new(turns);

        /// <summary>Those that have a turn or wait for one.</summary>
        public int Users { get; set; }

        public void Dispose() => Turns.Dispose();
    }
}
