using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The flags that processes get in every kind of cluster.</summary>
internal static class ClusterLayout
{
    /// <summary>Adds the limits for tenants, and then the user's flags.</summary>
    public static ProcessSpec WithSettings(ProcessSpec process, ClusterPlan plan) => Component.Apply(WithTenancy(process, plan.Spec), plan);

    internal static string TraceFlag(ProcessSpec process, ClusterPaths paths) => $"--trace-file={paths.Trace(process.Name)}";

    /// <summary>Whether the components of this kind take <c>--multi-tenant</c>.</summary>
    internal static bool HasTenancy(ProcessKind kind) => kind is ProcessKind.ApiServer or ProcessKind.Scheduler
        or ProcessKind.ControllerManager or ProcessKind.CloudControllerManager or ProcessKind.Kubelet or ProcessKind.Proxy;

    private static ProcessSpec WithTenancy(ProcessSpec process, ClusterSpec spec) =>
        spec.MultiTenant && HasTenancy(process.Kind) ? process with { Arguments = [.. process.Arguments, "--multi-tenant=true"] } : process;
}
