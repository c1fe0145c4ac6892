using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The pure plan of a cluster: every process with its flags, in the order in which they are started.</summary>
public static class ClusterLayout
{
    public static IReadOnlyList<ProcessSpec> Plan(ClusterSpec spec, ClusterPaths paths) =>
        [.. spec.Plan.Processes(paths).Select(process => Component.Apply(process, spec))];

    internal static string TraceFlag(ProcessSpec process, ClusterPaths paths) => $"--trace-file={paths.Trace(process.Name)}";
}
