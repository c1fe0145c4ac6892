namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The anonymous and shared memory of a namespace. It can outlive its pod, for example in a memfd that was passed
/// to another pod, and then only the namespace's cgroup is charged for it. A limit on that cgroup would kill running pods.</summary>
/// <param name="LeftBehind">The bytes that belong to none of its pods.</param>
/// <param name="OverLimits">The bytes by which the total exceeds the sum of its pods' limits; 0 if a pod has no limit.</param>
public readonly record struct NamespaceMemory(long LeftBehind, long OverLimits);

public sealed partial class PodCgroups
{
    /// <summary>A margin, because the kernel's statistics are not exact.</summary>
    private const long Tolerance = 32 << 20;

    public NamespaceMemory MeasureNamespace(string path)
    {
        var (tree, limitFile) = MemoryLimit;
        var before = Unreclaimable(tree + path);
        var pods = Children(tree + path);
        var ofPods = pods.Sum(Unreclaimable);
        // Measured twice, so that a pod that grows or shrinks meanwhile does not seem to have left memory behind.
        var total = Math.Min(before, Unreclaimable(tree + path)) - Tolerance;
        var limits = pods.Sum(pod => Number(Lines(Path.Combine(pod, limitFile)).FirstOrDefault()) is > 0 and var n ? n : double.MaxValue);
        return new NamespaceMemory(Math.Max(0, total - ofPods), (long)Math.Max(0, total - limits));
    }

    private (string Tree, string File) MemoryLimit =>
        Unified ? (mountPoint, "memory.max") : (Controller("memory"), "memory.limit_in_bytes");

    // Any pod leaves cached files, and the kernel's records of them. Version 1 cannot tell those from the buffers of pipes and sockets.
    private long Unreclaimable(string cgroup)
    {
        var stat = Lines(Path.Combine(cgroup, "memory.stat")).Select(line => line.Split(' ')).ToLookup(l => l[0], l => Number(l[^1]));
        long Sum(params string[] names) => names.Sum(name => stat[name].Sum());
        if (!Unified) return Sum("total_active_anon", "total_inactive_anon", "total_unevictable");
        var used = Number(Lines(Path.Combine(cgroup, "memory.current")).FirstOrDefault());
        return stat.Count == 0 ? 0 : Math.Max(0, used - Sum("active_file", "inactive_file", "slab", "percpu"));
    }
}
