using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The pure plan of a cluster: every process with its flags, in the order in which they are started.</summary>
public static class ClusterLayout
{
    public static IReadOnlyList<ProcessSpec> Plan(ClusterSpec spec, ClusterPaths paths) =>
        spec.Machine is { } machine ? [.. new MachineLayout(machine, spec, paths).Processes]
        : spec.Simulation is { } simulation ? [.. SimulatedLayout.Processes(simulation, spec, paths)]
        : [.. Processes(spec, paths).Select(p => spec.Tracing == false ? p : Traced(p, paths))
            .Select(p => spec.HasContainers ? p with { Container = ContainerOf(p) } : p)];

    internal static string TraceFlag(ProcessSpec process, ClusterPaths paths) => $"--trace-file={paths.Trace(process.Name)}";

    private static ProcessSpec Traced(ProcessSpec process, ClusterPaths paths) =>
        process.Kind is ProcessKind.Store or ProcessKind.ApiServer or ProcessKind.Scheduler or ProcessKind.ControllerManager
            or ProcessKind.CloudControllerManager or ProcessKind.Kubelet or ProcessKind.Proxy
            ? process with { Arguments = [.. process.Arguments, TraceFlag(process, paths)] }
            : process;

    /// <summary>A node is one container, and every other process has its own.</summary>
    private static string ContainerOf(ProcessSpec process) => process.Node > 0 ? ClusterNetwork.NodeName(process.Node) : process.Name;

    private static IEnumerable<ProcessSpec> Processes(ClusterSpec spec, ClusterPaths paths) =>
    [
        .. Range(spec.Stores).Select(n => OnNode(n, StoreProcess.Of(n, spec, paths), spec)),
        .. spec.NodeNumbers.Select(n => ContainerdProcess.Of(n, paths)),
        .. Range(spec.ApiServers).Select(n => OnNode(n, ApiServerProcess.Of(n, spec, paths), spec)),
        LoadBalancerProcess.Of(spec, paths),
        .. spec.HasResolver ? new[] { ResolverProcess.Of(spec, paths) } : [],
        .. Range(spec.ControllerManagers).Select(n => OnNode(n, ControllerManagerProcess.Of(n, spec, paths), spec)),
        .. Range(spec.CloudControllerManagers).Select(n => CloudControllerManagerProcess.Of(n, paths)),
        .. Range(spec.Schedulers).Select(n => OnNode(n, SchedulerProcess.Of(n, spec, paths), spec)),
        .. spec.NodeNumbers.Select(n => KubeletProcess.Of(n, spec, paths)),
        .. spec.NodeNumbers.Select(n => ProxyProcess.Of(n, spec, paths)),
        .. spec.ConsolePort == 0 ? [] : new[] { ConsoleProcess.Of(spec, paths) },
    ];

    /// <summary>In the layout of kubeadm, the n-th process of a kind is a static pod of the n-th node of the control plane.</summary>
    private static ProcessSpec OnNode(int n, ProcessSpec process, ClusterSpec spec) => !spec.HasStaticPods ? process : process with
    {
        StaticPod = new StaticPod(ClusterNetwork.ControlPlaneNode(n), StaticPodManifest.NameOf(process.Kind)),
        NetworkNamespace = ClusterNetwork.NodeNamespace(ClusterNetwork.ControlPlaneNode(n)),
    };

    private static IEnumerable<int> Range(int count) => Enumerable.Range(1, count);
}
