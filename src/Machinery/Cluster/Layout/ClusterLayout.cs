using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The pure plan of a cluster: every process with its flags, in the order in which they are started.</summary>
public static class ClusterLayout
{
    public static IReadOnlyList<ProcessSpec> Plan(ClusterSpec spec, ClusterPaths paths) =>
        [.. spec.Plan.Processes(paths).Select(process => Component.Apply(WithTenancy(process, spec), spec))];

    internal static string TraceFlag(ProcessSpec process, ClusterPaths paths) => $"--trace-file={paths.Trace(process.Name)}";

    /// <summary>Whether the components of this kind take <c>--multi-tenant</c>.</summary>
    internal static bool HasTenancy(ProcessKind kind) => kind is ProcessKind.ApiServer or ProcessKind.Scheduler
        or ProcessKind.ControllerManager or ProcessKind.CloudControllerManager or ProcessKind.Kubelet or ProcessKind.Proxy;

    private static ProcessSpec WithTenancy(ProcessSpec process, ClusterSpec spec) =>
        spec.MultiTenant && HasTenancy(process.Kind) ? process with { Arguments = [.. process.Arguments, "--multi-tenant=true"] } : process;
}
