using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Decides which pods the node has to end, and why. Pure.</summary>
public static class EvictionPlan
{
    private const string Disk = "ephemeral-storage";

    // Fixed thresholds: a pod that hides files controls the size of the shortage, and could make another pod appear responsible.
    private const long ManyBytes = 1L << 30, ManyFiles = 100_000;

    /// <inheritdoc cref="PodAdmission.IsCritical"/>
    public static bool IsCritical(Pod pod) => PodAdmission.IsCritical(pod);

    /// <summary>Whether there is something to evict. A pod that is being deleted runs for as long as its own grace period says.</summary>
    public static bool MayRun(Pod pod) => pod is { IsTerminal: false, Status: { StartTime: not null, Reason: not PodFailure.Evicted } };

    /// <summary>Whether the pod may use only a part of the node's disk.</summary>
    public static bool LimitsDisk(Pod pod) =>
        pod.Spec.AllContainers().Any(c => c.Resources?.Limits?.ContainsKey(Disk) == true)
        || (pod.Spec?.Volumes ?? []).Any(v => v.EmptyDir is { SizeLimit: not null, Medium: null or "" });

    /// <returns>Null if the pod keeps its own limits.</returns>
    public static PodFailure? OverLimit(PodUsage usage)
    {
        foreach (var volume in usage.Pod.Spec?.Volumes ?? [])
        {
            if (volume.EmptyDir?.SizeLimit is { } limit && Amount.Units(limit) is > 0 and var most
                && usage.EmptyDirs.GetValueOrDefault(volume.Name) > most)
                return Evicted(EvictionSignals.EmptyDirLimit,
                    $"Usage of EmptyDir volume \"{volume.Name}\" exceeds the limit \"{limit}\". ");
        }
        foreach (var container in usage.Pod.Spec.AllContainers())
        {
            if (container.Resources?.Limits?.TryGetValue(Disk, out var limit) == true && Amount.Units(limit) is > 0 and var most
                && usage.Containers.GetValueOrDefault(container.Name) > most)
                return Evicted(EvictionSignals.ContainerLimit,
                    $"Container {container.Name} exceeded its local ephemeral storage limit \"{limit}\". ");
        }
        return PodResources.Limits(usage.Pod.Spec ?? new()).TryGetValue(Disk, out var total) && usage.Disk > Amount.Units(total)
            ? Evicted(EvictionSignals.PodLimit, $"Pod ephemeral local storage usage exceeds the total limit of containers {total}. ")
            : null;
    }

    /// <summary>Whether the pod's measured usage is large enough to explain a full disk.</summary>
    public static bool FillsDisk(PodUsage usage, NodePressures pressures) =>
        (pressures.Disk && usage.Disk - Requested(usage, Disk) >= ManyBytes) || (pressures.Files && usage.Files >= ManyFiles);

    /// <summary>The pod to end first when the node runs out of memory, disk space, files or process ids: one that uses more than it has
    /// requested, then the one with the lowest priority, then the one that exceeds its request most. For process IDs, the usage of
    /// its namespace counts before its own.</summary>
    /// <returns>Null if the node has enough of everything.</returns>
    public static (Pod Pod, PodFailure Failure)? First(IReadOnlyCollection<PodUsage> pods, NodePressures pressures)
    {
        (string Name, Func<PodUsage, long> Used, string Signal)? lacking = pressures switch
        {
            { Memory: true } => ("memory", u => u.Memory, EvictionSignals.Memory),
            { Disk: true } => (Disk, u => u.Disk, pressures.IsImageDisk ? EvictionSignals.ImageDisk : EvictionSignals.NodeDisk),
            { Files: true } => ("inodes", u => u.Files, pressures.IsImageDisk ? EvictionSignals.ImageInodes : EvictionSignals.NodeInodes),
            { Pids: true } => ("pids", u => u.Tasks, EvictionSignals.Pids),
            _ => null,
        };
        if (lacking is not var (resource, used, signal)) return null;
        long Excess(PodUsage usage) => used(usage) - Requested(usage, resource);
        // Pods cannot request process IDs, so many small pods of one namespace would otherwise outlast the larger ones of another.
        var namespaces = pods.ToLookup(u => u.Pod.Namespace, u => resource == "pids" ? u.Tasks : 0, StringComparer.Ordinal);
        var first = pods.OrderByDescending(u => Excess(u) > 0).ThenBy(u => u.Pod.Spec?.Priority ?? 0)
            .ThenByDescending(u => namespaces[u.Pod.Namespace].Sum()).ThenByDescending(Excess).FirstOrDefault();
        var failure = Evicted(signal, $"The node was low on resource: {resource}. ") with { IsDisruption = true };
        if (pressures.MaxGraceSeconds is { } grace) failure = failure with { IsSoft = true, MaxGraceSeconds = grace };
        return first is null ? null : (first.Pod, failure);
    }

    private static long Requested(PodUsage usage, string resource) => Amount.Units(PodResources.Requests(usage.Pod), resource) ?? 0;

    private static PodFailure Evicted(string signal, string message) => new(PodFailure.Evicted, message) { Signal = signal };
}
