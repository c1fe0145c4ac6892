using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The processes of one machine of <c>mk init</c> or <c>mk join</c>. Each is that of <c>mk up</c>, in the machine's own
/// namespaces, with the machine's name after its kind, and with the few flags that differ.</summary>
internal sealed class MachineLayout(MachineSpec machine, ClusterPlan plan, ClusterPaths paths)
{
    public IEnumerable<ProcessSpec> Processes =>
    [
        .. machine.IsControlPlane ? [Store(), ApiServer()] : Array.Empty<ProcessSpec>(),
        .. machine.RuntimeEndpoint is null ? [Rename(ContainerdProcess.Of(1, paths), "containerd")] : Array.Empty<ProcessSpec>(),
        Balancer(),
        .. machine.IsControlPlane ? Controllers() : [],
        Agent(),
        WithRuntime(Kubelet()),
        Proxy(),
        .. plan.Spec.ConsolePort == 0 ? Array.Empty<ProcessSpec>() : [ConsoleProcess.Of(plan, paths) with { Unit = Unit("console") }],
    ];

    private ProcessSpec Store() => WithFlags(Rename(StoreProcess.Of(1, plan, paths), "store"),
        ("--name", machine.StoreName),
        ("--initial-cluster", machine.InitialCluster ?? $"{machine.StoreName}={plan.Addresses.StorePeer(1)}"),
        ("--initial-cluster-state", machine.InitialCluster is null ? "new" : "existing"),
        ("--data-marker-file", Path.Combine(paths.Conf, "store.started")),
        ("--backup-interval", machine.Backups.Interval),
        ("--backup-attachment", paths.PkiFile(ClusterKeys.SealedFile)),
        ("--backup-s3-url", machine.Backups.Url),
        ("--backup-s3-config", machine.Backups.Url is null ? null : paths.PkiFile(ClusterKeys.BucketFile)));

    private ProcessSpec ApiServer() => WithFlags(Rename(ApiServerProcess.Of(1, plan, paths), "apiserver"),
        ("--bind-address", "0.0.0.0"),
        ("--control-plane-endpoint", null),
        ("--etcd-discover-members", "true"),
        ("--enable-bootstrap-token-auth", "true"));

    private IEnumerable<ProcessSpec> Controllers()
    {
        yield return Candidate(ControllerManagerProcess.Of(1, plan, paths), "controller-manager");
        if (plan.Spec.CloudControllerManagers > 0)
            yield return Candidate(CloudControllerManagerProcess.Of(1, plan, paths), "cloud-controller-manager");
        yield return Candidate(SchedulerProcess.Of(1, plan, paths), "scheduler");
    }

    private ProcessSpec Candidate(ProcessSpec process, string kind) =>
        WithFlags(Rename(process, kind), ("--leader-elect-identity", $"{kind}-{machine.Name}"));

    private ProcessSpec Balancer() => Rename(LoadBalancerProcess.Of(plan, paths), "haproxy") with
    {
        Address = MachineSpec.ServerUrl,
        HealthUrl = MachineSpec.ServerUrl + "/livez",
    };

    private ProcessSpec Agent() => Rename(new ProcessSpec
    {
        Name = "agent",
        Kind = ProcessKind.Agent,
        FileName = paths.Binary("mk-agent"),
        Address = $"https://{machine.Address}:{MachineSpec.AgentPort}",
        LogFile = paths.Log("agent"),
        Environment = RuntimeSettings.Agent,
        Arguments = [$"--state={paths.Root}"],
    }, "agent");

    /// <summary>A machine has the defaults of Kubernetes. One that was set up without a reservation keeps the thresholds that it had,
    /// so that an upgrade evicts nothing.</summary>
    private ProcessSpec Kubelet() => WithFlags(Rename(KubeletProcess.Of(1, plan, paths), "kubelet"),
        ("--node-external-ip", machine.ExternalAddresses),
        ("--capacity", null),
        ("--nodes-on-machine", null),
        ("--kube-reserved", machine.KubeReserved),
        ("--eviction-hard", machine.KubeReserved is null ? KubeletProcess.EvictionThresholds : null),
        ("--eviction-pressure-transition-period", null),
        ("--image-gc-high-threshold", null),
        // Leaves ordinary pods the 30 seconds that they have by default.
        ("--shutdown-grace-period", "40s"),
        ("--shutdown-grace-period-critical-pods", HasShortShutdown ? "0s" : "10s"),
        ("--cgroup-root", machine.HasSystemd ? null : NodeCgroup.Root(1)),
        ("--cgroup-driver", machine.HasSystemd ? "systemd" : null),
        ("--cni-conf-file", machine.HasPodNetwork ? ContainerdProcess.CniConfigFile(1, paths) : null),
        ("--cni-bin-dir", NodeFolders.HasCniFolders(machine) ? new NodeFolders(1, paths).CniPrograms : null),
        ("--resolv-conf", machine.ResolvConf ?? "/etc/resolv.conf"));

    /// <summary>Whether the user's period leaves no room for that of critical pods.</summary>
    private bool HasShortShutdown => plan.Spec.ComponentFlags?.GetValueOrDefault("kubelet")?.Select(flag => flag.Split('=', 2))
        .LastOrDefault(flag => flag[0] == "--shutdown-grace-period") is [_, var period]
        && GoDuration.TryParse(period, out var span) && span <= TimeSpan.FromSeconds(10);

    /// <summary>A runtime that the user runs pulls images itself, and reads the usual folder of CNI.</summary>
    private ProcessSpec WithRuntime(ProcessSpec kubelet) => machine.RuntimeEndpoint is null ? kubelet : WithFlags(kubelet,
        ("--container-runtime-endpoint", machine.RuntimeEndpoint),
        ("--registry-config-dir", null),
        ("--registry-mirrors-dir", null),
        ("--repair-images", null),
        ("--cni-conf-file", machine.HasPodNetwork ? ExternalCni.ConfigFile : null));

    private ProcessSpec Proxy() => WithFlags(Rename(ProxyProcess.Of(1, plan, paths), "proxy"),
        ("--load-balancer-cidrs", machine.LoadBalancerPool.Count > 0 && !plan.Spec.IsDisabled(OptionalParts.LoadBalancer)
            ? string.Join(',', machine.LoadBalancerPool) : null),
        ("--api-servers", null),
        ("--api-address-file", machine.IsControlPlane ? MachineApiAddress.FileOf(paths) : null),
        ("--iptables-sync-period", "15s"),
        ("--metrics-clients", machine.Address),
        ("--pod-network", machine.PodNetwork));

    private ProcessSpec Rename(ProcessSpec process, string kind) => process with
    {
        Name = $"{kind}-{machine.Name}",
        LogFile = paths.Log($"{kind}-{machine.Name}"),
        NetworkNamespace = null,
        Unit = Unit(kind),
    };

    private string? Unit(string kind) => machine.HasSystemd ? $"mk-{kind}.service" : null;

    /// <param name="flags">Each replaces the flag of its name. One without a value only removes it.</param>
    private static ProcessSpec WithFlags(ProcessSpec process, params (string Name, string? Value)[] flags) => process with
    {
        Arguments =
        [
            .. process.Arguments.Where(argument => !flags.Any(f => argument.StartsWith(f.Name + "=", StringComparison.Ordinal))),
            .. flags.Where(f => f.Value is not null).Select(f => $"{f.Name}={f.Value}"),
        ],
    };
}
