namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>One lock per key, which exists only while somebody holds it or waits for it.</summary>
/// <param name="holders">How many can hold the lock of one key at the same time.</param>
public sealed class KeyedLocks(int holders = 1)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <param name="key">Null for what needs no lock.</param>
    /// <returns>Releases the lock when disposed.</returns>
    public async Task<IDisposable> EnterAsync(string? key, CancellationToken cancellationToken)
    {
        if (key is null) return new Holder(null);
        Entry entry;
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out entry!)) entry = _entries[key] = new Entry(holders);
            entry.Users++;
        }
        try
        {
            await entry.Semaphore.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Leave(key, entry);
            throw;
        }
        return new Holder(() =>
        {
            entry.Semaphore.Release();
            Leave(key, entry);
        });
    }

    private void Leave(string key, Entry entry)
    {
        lock (_gate)
        {
            if (--entry.Users > 0) return;
            _entries.Remove(key);
            entry.Dispose();
        }
    }

    private sealed class Entry(int holders) : IDisposable
    {
        public SemaphoreSlim Semaphore { get; } = new(holders);

        public int Users { get; set; }

        public void Dispose() => Semaphore.Dispose();
    }

    private sealed class Holder(Action? release) : IDisposable
    {
        public void Dispose() => release?.Invoke();
    }
}
