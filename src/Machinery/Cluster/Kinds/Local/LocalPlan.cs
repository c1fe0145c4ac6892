using System.Globalization;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>The processes of <c>mk up</c>. The plans of the other kinds state how they differ from it.</summary>
internal class LocalPlan(ClusterSpec spec) : IClusterPlan
{
    public virtual IReadOnlyList<string> PackageConditions => [];

    public virtual string CloudConfig => string.Create(CultureInfo.InvariantCulture, $"""
        # Written by `mk up`. A node that is not ready and not listed any more is deleted.
        loadBalancerAddresses: [{Spec.Network.LoadBalancerCidr}]
        instances: [{string.Join(", ", Spec.NodeNumbers.Select(n => $"{{name: {ClusterNetwork.NodeName(n)}}}"))}]

        """);

    public virtual IEnumerable<string> ConsoleFlags => [];

    protected ClusterSpec Spec { get; } = spec;

    public virtual void Validate()
    {
        SpecChecks.Layout(Spec, "processes", "kubeadm");
        SpecChecks.Settings(Spec);
        SpecChecks.Stores(Spec.Stores);
        SpecChecks.Count("nodes", Spec.Nodes, 1, ClusterSpec.MaxNodes);
        SpecChecks.Replicas(Spec, least: 1);
        ClusterRanges.Validate(Spec);
    }

    public virtual void RequireCompatible(ClusterSpec other)
    {
    }

    public virtual IEnumerable<ProcessSpec> Processes(ClusterPaths paths) =>
        Untraced(paths).Select(p => Spec.Tracing == false ? p : Traced(p, paths));

    public virtual IEnumerable<string> KubeletFlags(int node, ClusterPaths paths) => [];

    public virtual string ResolvConf(ClusterPaths paths) => Spec.HasResolver ? ResolverProcess.PodConfigFile(paths) : "/etc/resolv.conf";

    public virtual string BalancerConfig(ClusterPaths paths) => LoadBalancerProcess.Config(Spec);

    /// <summary>Decides where the n-th store, API server, controller manager or scheduler runs.</summary>
    protected virtual ProcessSpec Place(int n, ProcessSpec process) => process;

    private IEnumerable<ProcessSpec> Untraced(ClusterPaths paths) =>
    [
        .. Range(Spec.Stores).Select(n => Place(n, StoreProcess.Of(n, Spec, paths))),
        .. Spec.NodeNumbers.Select(n => ContainerdProcess.Of(n, paths)),
        .. Range(Spec.ApiServers).Select(n => Place(n, ApiServerProcess.Of(n, Spec, paths))),
        LoadBalancerProcess.Of(Spec, paths),
        .. Spec.HasResolver ? new[] { ResolverProcess.Of(Spec, paths) } : [],
        .. Range(Spec.ControllerManagers).Select(n => Place(n, ControllerManagerProcess.Of(n, Spec, paths))),
        .. Range(Spec.CloudControllerManagers).Select(n => CloudControllerManagerProcess.Of(n, Spec, paths)),
        .. Range(Spec.Schedulers).Select(n => Place(n, SchedulerProcess.Of(n, Spec, paths))),
        .. Spec.NodeNumbers.Select(n => KubeletProcess.Of(n, Spec, paths)),
        .. Spec.NodeNumbers.Select(n => ProxyProcess.Of(n, Spec, paths)),
        .. Spec.ConsolePort == 0 ? [] : new[] { ConsoleProcess.Of(Spec, paths) },
    ];

    private static ProcessSpec Traced(ProcessSpec process, ClusterPaths paths) =>
        process.Kind is ProcessKind.Store or ProcessKind.ApiServer or ProcessKind.Scheduler or ProcessKind.ControllerManager
            or ProcessKind.CloudControllerManager or ProcessKind.Kubelet or ProcessKind.Proxy
            ? process with { Arguments = [.. process.Arguments, ClusterLayout.TraceFlag(process, paths)] }
            : process;

    private static IEnumerable<int> Range(int count) => Enumerable.Range(1, count);
}
