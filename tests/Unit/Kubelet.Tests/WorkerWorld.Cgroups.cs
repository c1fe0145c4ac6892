namespace MiniKube.Kubelet.Tests;

internal sealed partial class WorkerWorld : IPodCgroups
{
    public List<string> Cgroups { get; } = [];

    public CgroupLimits? LastLimits { get; private set; }

    /// <summary>The processes and threads in each cgroup.</summary>
    public Dictionary<string, long> Tasks { get; } = [];

    public long? NamespacePids { get; private set; }

    /// <summary>Lower limits are refused, as in cgroup v1.</summary>
    public long MemoryInUse { get; set; }

    /// <summary>What every cgroup is measured to use. Lower limits are accepted, as in cgroup v2.</summary>
    public CgroupUsage Usage { get; set; } = new(0, 0, []);

    /// <summary>By the path of the namespace's cgroup.</summary>
    public Func<string, NamespaceMemory> NamespaceMemory { get; set; } = _ => default;

    public bool Ensure(string path, CgroupLimits limits)
    {
        lock (_gate)
        {
            if (!Cgroups.Contains(path)) Cgroups.Add(path);
            LastLimits = limits;
        }
        return !(limits.MemoryBytes < MemoryInUse);
    }

    public bool Remove(string path)
    {
        lock (_gate) Cgroups.Remove(path);
        return true;
    }

    IReadOnlyList<(string Uid, string Path)> IPodCgroups.List(string cgroupRoot) => [];

    void IPodCgroups.LimitNamespaces(string cgroupRoot, long pids) => NamespacePids = pids;

    CgroupUsage IPodCgroups.Measure(string path) => Usage with { Tasks = Tasks.GetValueOrDefault(path) };

    NamespaceMemory IPodCgroups.MeasureNamespace(string path) => NamespaceMemory(path);
}
