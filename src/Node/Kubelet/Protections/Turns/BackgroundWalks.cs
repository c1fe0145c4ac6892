namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Measures the folders of each namespace on a separate thread, and keeps the latest results. Pods decide how long their walks
/// take, so neither evictions nor the walks of other namespaces may wait for them. For one caller at a time.</summary>
public sealed class BackgroundWalks<T>(TimeProvider time, ILogger log) : IDiskWalks<T> where T : class
{
    /// <summary>The delay between the measurements of a namespace, as a multiple of their duration. It limits CPU usage.</summary>
    private const int PauseFactor = 4;

    private readonly TimeSpan _longestWait = TimeSpan.FromSeconds(2);
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>By namespace. The result of a task is the timestamp at which the pause ends.</summary>
    private readonly Dictionary<string, Task<long>> _running = new(StringComparer.Ordinal);

    /// <summary>Each key is cancelled separately, so that a namespace cannot stop all its walks by deleting one pod.</summary>
    private sealed record Entry(CancellationTokenSource Cancel)
    {
        public volatile T? Latest;
    }

    /// <summary>Starts the walks of the namespaces that are neither busy nor pausing, and waits briefly for them.</summary>
    /// <returns>The latest result for each key that has one.</returns>
    public async Task<IReadOnlyDictionary<string, T>> MeasureAsync(
        IReadOnlyList<(string Namespace, string Key, Func<CancellationToken, T> Walk)> walks, CancellationToken cancellationToken)
    {
        foreach (var (ns, task) in _running)
        {
            if (task.IsCompleted && await task <= time.GetTimestamp()) _running.Remove(ns);
        }
        Task[] started = [.. walks.Where(w => !_running.ContainsKey(w.Namespace))
            .ToLookup(w => w.Namespace, w => (EntryOf(w.Key), w.Walk), StringComparer.Ordinal).Select(ns => _running[ns.Key] =
                Task.Factory.StartNew(() => Run(ns), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
        await Task.WhenAll(started).WaitAsync(_longestWait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return _entries.Where(e => e.Value.Latest is not null).ToDictionary(e => e.Key, e => e.Value.Latest!, StringComparer.Ordinal);
    }

    /// <summary>Cancels the walks of all other keys, and forgets their results.</summary>
    public void KeepOnly(IEnumerable<string> keys)
    {
        foreach (var key in _entries.Keys.Except(keys, StringComparer.Ordinal).ToArray())
        {
            if (_entries.Remove(key, out var entry)) entry.Cancel.Cancel();
        }
    }

    /// <summary>Cancels all walks, forgets the results, and ends the pauses.</summary>
    public void Reset()
    {
        KeepOnly([]);
        _running.Clear();
    }

    private Entry EntryOf(string key) => _entries.TryGetValue(key, out var entry) ? entry : _entries[key] = new Entry(new());

    private long Run(IEnumerable<(Entry Entry, Func<CancellationToken, T> Walk)> walks)
    {
        long busy = 0;
        foreach (var (entry, walk) in walks.Where(w => !w.Entry.Cancel.IsCancellationRequested))
        {
            var began = time.GetTimestamp();
            try
            {
                entry.Latest = walk(entry.Cancel.Token);
            }
            catch (Exception e)
            {
                // A pod changes its files while they are measured. No failure may hide what the other pods use.
                if (e is not OperationCanceledException) log.EvictionFailed(e.Message);
            }
            if (!entry.Cancel.IsCancellationRequested) busy += time.GetTimestamp() - began;
        }
        return time.GetTimestamp() + (busy * PauseFactor);
    }
}
