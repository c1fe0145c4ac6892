using System.Collections.Concurrent;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Measures the folders of each namespace on a separate thread, and keeps the latest results. Pods decide how long their walks
/// take, so neither evictions nor the walks of other namespaces may wait for them. For one caller at a time.</summary>
public sealed class BackgroundWalks<T>(TimeProvider time, ILogger log)
{
    /// <summary>A namespace pauses this many times as long as its walks took, so that millions of files do not keep a CPU busy.</summary>
    private const int PauseFactor = 4;

    private readonly TimeSpan _longestWait = TimeSpan.FromSeconds(2);
    private readonly ConcurrentDictionary<string, T> _latest = new(StringComparer.Ordinal);

    /// <summary>By namespace. The result of a task is the timestamp at which the pause ends.</summary>
    private readonly Dictionary<string, Task<long>> _running = new(StringComparer.Ordinal);

    /// <summary>Starts the walks of the namespaces that are neither busy nor pausing, and waits briefly for them.</summary>
    /// <returns>The latest result for each key that has one. Results for other keys are forgotten.</returns>
    public async Task<IReadOnlyDictionary<string, T>> MeasureAsync(IReadOnlyList<(string Namespace, string Key, Func<T> Walk)> walks,
        CancellationToken cancellationToken)
    {
        foreach (var key in _latest.Keys.Except(walks.Select(w => w.Key), StringComparer.Ordinal)) _latest.TryRemove(key, out _);
        foreach (var (ns, task) in _running)
        {
            if (task.IsCompleted && await task <= time.GetTimestamp()) _running.Remove(ns);
        }
        Task[] started = [.. walks.GroupBy(w => w.Namespace, StringComparer.Ordinal).Where(ns => !_running.ContainsKey(ns.Key))
            .Select(ns => _running[ns.Key] =
                Task.Factory.StartNew(() => Run(ns), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
        await Task.WhenAll(started).WaitAsync(_longestWait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return _latest.ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Forgets the results, and ends the pauses.</summary>
    public void Reset()
    {
        _latest.Clear();
        foreach (var (ns, _) in _running.Where(r => r.Value.IsCompletedSuccessfully)) _running.Remove(ns);
    }

    private long Run(IEnumerable<(string Namespace, string Key, Func<T> Walk)> walks)
    {
        var began = time.GetTimestamp();
        foreach (var (_, key, walk) in walks)
        {
            try
            {
                _latest[key] = walk();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A pod changes its files while they are measured. That must not hide what the other pods use.
                log.EvictionFailed(e.Message);
            }
        }
        var ended = time.GetTimestamp();
        return ended + ((ended - began) * PauseFactor);
    }
}
