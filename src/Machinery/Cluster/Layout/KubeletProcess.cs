using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The kubelet of a node, with the flags of the original.</summary>
public static class KubeletProcess
{
    /// <summary>All nodes share the disk of this machine. That it is nearly full of other things must not end pods, as a share of it would.
    /// </summary>
    internal const string EvictionThresholds =
        "memory.available<100Mi,nodefs.available<1Gi,imagefs.available<1Gi,nodefs.inodesFree<100k,imagefs.inodesFree<100k";

    internal const string ControlPlaneTaint = "--register-with-taints=node-role.kubernetes.io/control-plane:NoSchedule";

    /// <summary>Enough for 128 pods with a user namespace. The nodes share a kernel, so each needs IDs of its own.</summary>
    private const long IdsPerNode = 128 * 65536;

    public static TimeSpan ShutdownGrace { get; } = TimeSpan.FromSeconds(30);

    public static ProcessSpec Of(int n, ClusterPlan plan, ClusterPaths paths)
    {
        var node = plan.NodeName(n);
        var name = $"kubelet-{node}";
        var folders = new NodeFolders(n, paths);
        string[] verifiedPulls = plan.Spec.MultiTenant ? [$"--registry-config-dir={ContainerdProcess.RegistryFolder(n, paths)}"] : [];
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.Kubelet,
            Node = n,
            NetworkNamespace = ClusterNetwork.NodeNamespace(n),
            FileName = paths.Binary("mk-kubelet"),
            Address = $"https://{plan.NodeIp(n)}:10250",
            HealthUrl = $"http://{plan.NodeIp(n)}:10248/healthz",
            LogFile = paths.Log(name),
            Environment = RuntimeSettings.Agent,
            Arguments =
            [
                $"--kubeconfig={paths.Kubeconfig("kubelet-" + node)}",
                $"--hostname-override={node}",
                $"--node-ip={string.Join(',', plan.NodeIps(n))}",
                $"--container-runtime-endpoint=unix://{paths.ContainerdSocket(n)}",
                .. verifiedPulls,
                $"--registry-mirrors-dir={ContainerdProcess.RegistryFolder(n, paths)}",
                "--repair-images=true",
                $"--cni-conf-file={ContainerdProcess.CniConfigFile(n, paths)}",
                $"--cni-bin-dir={folders.CniPrograms}",
                $"--root-dir={folders.Kubelet}",
                "--standard-paths=true",
                $"--cgroup-root={NodeCgroup.Root(n)}",
                $"--capacity=cpu={plan.Spec.NodeCpu},memory={plan.Spec.NodeMemory}",
                $"--nodes-on-machine={plan.NodeNumbers.Count}",
                $"--userns-id-range={n * IdsPerNode}:{IdsPerNode}",
                $"--tls-cert-file={paths.PkiFile($"kubelet-{node}.crt")}",
                $"--tls-private-key-file={paths.PkiFile($"kubelet-{node}.key")}",
                $"--client-ca-file={paths.PkiFile("ca.crt")}",
                "--rotate-certificates=true",
                $"--eviction-hard={EvictionThresholds}",
                "--eviction-pressure-transition-period=0s",
                "--image-gc-high-threshold=100",
                $"--healthz-bind-address={plan.NodeIp(n)}",
                $"--cluster-dns={plan.Spec.ClusterDns}",
                $"--cluster-domain={ClusterNetwork.ClusterDomain}",
                $"--resolv-conf={plan.ResolvConf(paths)}",
                $"--shutdown-grace-period={ShutdownGrace.TotalSeconds}s",
                "--shutdown-grace-period-critical-pods=10s",
                .. plan.KubeletFlags(n, paths),
                .. ClusterNetwork.IsControlPlaneNode(n) ? [ControlPlaneTaint] : Array.Empty<string>(),
            ],
        };
    }

    /// <summary>If the user has given a configuration file, returns the flag that lets it override our choices.</summary>
    /// <param name="given">The names of the user's flags.</param>
    internal static string[] YieldToFile(string[] given, ClusterPlan plan)
    {
        string[] choices =
        [
            "kube-reserved", "eviction-pressure-transition-period", "image-gc-high-threshold", "shutdown-grace-period",
            "shutdown-grace-period-critical-pods", .. plan.KeepsThresholds ? [] : (string[])["eviction-hard"],
        ];
        return given.Contains("config") ? [$"--default-flags={string.Join(',', choices.Except(given))}"] : [];
    }
}
