using System.Collections.Concurrent;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Pods that have a node, and wait for Permit or PreBind plugins before they are bound.</summary>
public sealed class WaitingPods(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Entry> _waiting = new(StringComparer.Ordinal);

    private readonly Dictionary<string, CancellationTokenSource> _preparing = new(StringComparer.Ordinal);

    public IEnumerable<PodInfo> List() => _waiting.Values.Select(e => e.Pod);

    public void Allow(string uid, string plugin)
    {
        if (!_waiting.TryGetValue(uid, out var entry)) return;
        lock (entry)
        {
            entry.Plugins.Remove(plugin);
            if (entry.Plugins.Count > 0) return;
        }

        entry.Answer.TrySetResult(PluginStatus.Success);
    }

    public void Reject(string uid, string plugin, string message)
    {
        if (_waiting.TryGetValue(uid, out var entry))
            entry.Answer.TrySetResult(PluginStatus.Unschedulable(message) with { Plugin = plugin });
    }

    /// <summary>Ends the wait of a pod, which then returns to the queue. False if the pod does not wait any more.</summary>
    public bool TryInterrupt(string uid)
    {
        lock (_preparing)
        {
            if (!_preparing.Remove(uid, out var wait)) return false;
            _ = wait.CancelAsync(); // The callbacks must not run under the lock.
            return true;
        }
    }

    internal void AllowInterruption(string uid, CancellationTokenSource wait)
    {
        lock (_preparing) _preparing[uid] = wait;
    }

    /// <returns>False if the pod has been interrupted.</returns>
    internal bool ForbidInterruption(string uid)
    {
        lock (_preparing) return _preparing.Remove(uid);
    }

    internal void Add(PodInfo pod, IEnumerable<string> plugins) => _waiting[pod.Uid] = new Entry(pod, [.. plugins]);

    /// <summary>Returns Success at once if the pod does not have to wait.</summary>
    internal async ValueTask<PluginStatus> WaitAsync(PodInfo pod, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!_waiting.TryGetValue(pod.Uid, out var entry)) return PluginStatus.Success;
        try
        {
            return await entry.Answer.Task.WaitAsync(timeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            var plugin = entry.Plugins.FirstOrDefault() ?? "";
            return PluginStatus.Unschedulable(
                $"rejected due to timeout after waiting {timeout.TotalSeconds:0.###}s at plugin {plugin}") with
            {
                Plugin = plugin,
            };
        }
        finally
        {
            _waiting.TryRemove(pod.Uid, out _);
        }
    }

    private sealed record Entry(PodInfo Pod, HashSet<string> Plugins)
    {
        public TaskCompletionSource<PluginStatus> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
