using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>What the kernel has killed for lack of memory in a cgroup and its descendants, including those that were removed.</summary>
/// <param name="Containers">How often it has killed a whole cgroup. Zero before Linux 5.17.</param>
internal readonly record struct OomCounts(long Processes, long Containers);

/// <summary>Finds the containers of one pod that were killed for lack of memory, although the runtime does not say so. containerd misses
/// the kill if systemd removes the container's cgroup first, but the pod's cgroup has counted it. Unlike Kubernetes, the kubelet reads that
/// counter. If more containers were killed at the same time than it explains, their reasons stay as they are.</summary>
/// <param name="count">Reads the cgroup of a container, given its ID, or that of the pod for null. Returns null if there is none.</param>
internal sealed class OomKills(Func<string?, OomCounts?> count)
{
    private const int Killed = 137;

    private readonly HashSet<string> _victims = new(StringComparer.Ordinal);

    /// <summary>The ended containers that have been judged, and the kills in all ended containers at that time.</summary>
    private (HashSet<string> Ids, OomCounts Kills)? _judged;

    /// <param name="containers">All containers of the pod, as the runtime has just reported them.</param>
    public IReadOnlyList<ContainerRecord> Mark(IReadOnlyList<ContainerRecord> containers)
    {
        Judge(containers);
        _victims.IntersectWith(containers.Select(c => c.Id));
        return [.. containers.Select(c => _victims.Contains(c.Id) ? c with { Reason = ContainerRecord.OomKilled } : c)];
    }

    private void Judge(IReadOnlyList<ContainerRecord> containers)
    {
        var ended = containers.Where(c => c.Phase == ContainerPhase.Exited).ToList();
        var recent = ended.FindAll(c => _judged?.Ids.Contains(c.Id) != true);
        if ((_judged is not null && recent.Count == 0) || CountInEnded(containers) is not { } kills) return;
        // After a restart of the kubelet, the counter may include containers that the runtime does not list any more.
        var before = _judged?.Kills ?? (containers.Any(c => c.RestartCount > 0) ? kills : default);
        var suspects = recent.FindAll(c => c.ExitCode == Killed || c.Reason is ContainerRecord.OomKilled or "StartError");
        if (kills.Processes > before.Processes && suspects.Count <= Math.Max(1, kills.Containers - before.Containers))
            _victims.UnionWith(suspects.Where(c => c.ExitCode == Killed).Select(c => c.Id));
        _judged = ([.. ended.Select(c => c.Id)], kills);
    }

    /// <returns>Null while a container ends that the runtime still reports as running. Its end causes another look.</returns>
    private OomCounts? CountInEnded(IReadOnlyList<ContainerRecord> containers)
    {
        if (count(null) is not { } ofPod) return null;
        if (ofPod.Processes == 0) return ofPod;
        var rest = ofPod;
        foreach (var container in containers.Where(c => c.IsRunning))
        {
            if (count(container.Id) is not { } own) return null;
            rest = new OomCounts(rest.Processes - own.Processes, rest.Containers - own.Containers);
        }
        return count(null) == ofPod ? rest : null;
    }
}
