using System.Globalization;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>The processes of <c>mk up</c>. The plans of the other kinds state how they differ from it.</summary>
internal class LocalPlan(ClusterSpec spec) : ClusterPlan(spec)
{
    public override string CloudConfig => string.Create(CultureInfo.InvariantCulture, $"""
        # Written by `mk up`. A node that is not ready and not listed any more is deleted.
        loadBalancerAddresses: [{Network.LoadBalancerCidr}]
        instances: [{string.Join(", ", NodeNumbers.Select(n => $"{{name: {ClusterNetwork.NodeName(n)}}}"))}]

        """);

    public override void Validate()
    {
        SpecChecks.Layout(Spec, "processes", "kubeadm");
        SpecChecks.Settings(Spec);
        SpecChecks.Stores(Spec.Stores);
        SpecChecks.Count("nodes", Spec.Nodes, 1, ClusterSpec.MaxNodes);
        SpecChecks.Replicas(Spec, least: 1);
        ClusterRanges.Validate(this);
    }

    public sealed override IReadOnlyList<ProcessSpec> Processes(ClusterPaths paths) =>
        [.. StandardProcesses(paths).Select(process => ClusterLayout.WithSettings(process, this))];

    public override string ResolvConf(ClusterPaths paths) => Spec.HasResolver ? ResolverProcess.PodConfigFile(paths) : "/etc/resolv.conf";

    public override string BalancerConfig(ClusterPaths paths) => LoadBalancerProcess.Config(this);

    /// <summary>The processes without the user's flags and the limits for tenants.</summary>
    protected virtual IEnumerable<ProcessSpec> StandardProcesses(ClusterPaths paths) =>
        Untraced(paths).Select(p => Spec.Tracing == false ? p : Traced(p, paths));

    /// <summary>Decides where the n-th store, API server, controller manager or scheduler runs.</summary>
    protected virtual ProcessSpec Place(int n, ProcessSpec process) => process;

    private IEnumerable<ProcessSpec> Untraced(ClusterPaths paths) =>
    [
        .. Range(Spec.Stores).Select(n => Place(n, StoreProcess.Of(n, this, paths))),
        .. NodeNumbers.Select(n => ContainerdProcess.Of(n, paths)),
        .. Range(Spec.ApiServers).Select(n => Place(n, ApiServerProcess.Of(n, this, paths))),
        LoadBalancerProcess.Of(this, paths),
        .. Spec.HasResolver ? new[] { ResolverProcess.Of(this, paths) } : [],
        .. Range(Spec.ControllerManagers).Select(n => Place(n, ControllerManagerProcess.Of(n, this, paths))),
        .. Range(Spec.CloudControllerManagers).Select(n => CloudControllerManagerProcess.Of(n, this, paths)),
        .. Range(Spec.Schedulers).Select(n => Place(n, SchedulerProcess.Of(n, this, paths))),
        .. NodeNumbers.Select(n => KubeletProcess.Of(n, this, paths)),
        .. NodeNumbers.Select(n => ProxyProcess.Of(n, this, paths)),
        .. Spec.ConsolePort == 0 ? [] : new[] { ConsoleProcess.Of(this, paths) },
    ];

    private static ProcessSpec Traced(ProcessSpec process, ClusterPaths paths) =>
        process.Kind is ProcessKind.Store or ProcessKind.ApiServer or ProcessKind.Scheduler or ProcessKind.ControllerManager
            or ProcessKind.CloudControllerManager or ProcessKind.Kubelet or ProcessKind.Proxy
            ? process with { Arguments = [.. process.Arguments, ClusterLayout.TraceFlag(process, paths)] }
            : process;

    private static IEnumerable<int> Range(int count) => Enumerable.Range(1, count);
}
