using System.Collections.Concurrent;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>The containers and sandboxes that the runtime's events have called ended. Its records follow its events only after it has
/// cleaned up, which takes seconds on a busy node: who still reads "running" there has to look again. An end is kept whether its pod is
/// known yet or not, so it does not matter what is heard first. Safe for concurrent use.</summary>
public sealed class ExitReports(TimeProvider time)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _ended = new(StringComparer.Ordinal);

    public void Add(string id)
    {
        var now = time.GetSteadyNow();
        foreach (var (old, at) in _ended)
        {
            if (now - at > Lifetime) _ended.TryRemove(old, out _);
        }
        _ended[id] = now;
    }

    /// <returns>How soon to read the pod's state again because it is behind what was reported; null when it is not.</returns>
    public TimeSpan? Recheck(PodRuntimeState state)
    {
        TimeSpan? soonest = null;
        var ids = state.Containers.Select(c => (c.Id, Runs: c.IsRunning)).Concat(state.Sandboxes.Select(s => (s.Id, Runs: s.Ready)));
        foreach (var (id, runs) in ids)
        {
            if (!_ended.TryGetValue(id, out var at)) continue;
            if (!runs) _ended.TryRemove(id, out _);
            else if (Pause(time.GetSteadyNow() - at) is var pause && (soonest is null || pause < soonest)) soonest = pause;
        }
        return soonest;
    }

    private static TimeSpan Pause(TimeSpan late) => late / 4 < FirstPause ? FirstPause : late / 4 > LongestPause ? LongestPause : late / 4;
}
