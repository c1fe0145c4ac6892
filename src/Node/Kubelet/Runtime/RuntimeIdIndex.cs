using System.Collections.Concurrent;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>
/// The runtime's ids: which pod each belongs to, and whether it ran when that pod's worker last looked. Safe for concurrent use.
/// </summary>
public sealed class RuntimeIdIndex
{
    private readonly ConcurrentDictionary<string, Known> _ids = new(StringComparer.Ordinal);

    private readonly record struct Known(string PodUid, bool Runs);

    public string? PodOf(string id) => _ids.TryGetValue(id, out var known) ? known.PodUid : null;

    public void Add(string id, string podUid) => _ids[id] = new Known(podUid, Runs: false);

    /// <summary>Learns all ids of a pod, and forgets those that the runtime has removed.</summary>
    public void Learn(string podUid, PodRuntimeState state)
    {
        foreach (var (id, known) in _ids)
        {
            if (known.PodUid == podUid && state.Sandboxes.All(s => s.Id != id) && state.Containers.All(c => c.Id != id))
                _ids.TryRemove(id, out _);
        }
        foreach (var sandbox in state.Sandboxes) _ids[sandbox.Id] = new Known(podUid, sandbox.Ready);
        foreach (var container in state.Containers) _ids[container.Id] = new Known(podUid, container.IsRunning);
    }

    /// <summary>The pods whose workers have last seen it otherwise.</summary>
    /// <param name="listed">All containers and sandboxes of the runtime.</param>
    public IReadOnlySet<string> PodsBehind(IEnumerable<(string Id, bool Runs)> listed)
    {
        var running = listed.Where(l => l.Runs).Select(l => l.Id).ToHashSet(StringComparer.Ordinal);
        return _ids.Where(i => i.Value.Runs != running.Contains(i.Key)).Select(i => i.Value.PodUid).ToHashSet(StringComparer.Ordinal);
    }

    public void ForgetPod(string podUid) => Learn(podUid, PodRuntimeState.Empty);
}
