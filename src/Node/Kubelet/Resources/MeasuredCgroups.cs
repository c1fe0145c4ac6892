using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>Times the creation, update and removal of cgroups.</summary>
/// <param name="exists">Whether a cgroup has been created.</param>
public sealed class MeasuredCgroups(IPodCgroups inner, Func<string, bool> exists, MetricRegistry registry, TimeProvider time) : IPodCgroups
{
    private readonly Histogram _duration = registry.Histogram(
        "kubelet_cgroup_manager_duration_seconds", "Duration of changes to cgroups.", DurationBuckets.Default, "operation_type");

    public bool Ensure(string path, CgroupLimits limits) => Timed(exists(path) ? "update" : "create", () => inner.Ensure(path, limits));

    public bool Remove(string path) => Timed("destroy", () => inner.Remove(path));

    public IReadOnlyList<(string Uid, string Path)> List(string cgroupRoot) => inner.List(cgroupRoot);

    public void LimitNamespaces(string cgroupRoot, long pids) => inner.LimitNamespaces(cgroupRoot, pids);

    public CgroupUsage Measure(string path) => inner.Measure(path);

    public NamespaceMemory MeasureNamespace(string path) => inner.MeasureNamespace(path);

    private bool Timed(string operation, Func<bool> change)
    {
        var began = time.GetTimestamp();
        try
        {
            return change();
        }
        finally
        {
            _duration.With(operation).Observe(time.GetElapsedTime(began).TotalSeconds);
        }
    }
}
