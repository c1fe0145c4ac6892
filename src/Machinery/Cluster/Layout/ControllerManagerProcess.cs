using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A controller manager, with the flags of kube-controller-manager.</summary>
public static class ControllerManagerProcess
{
    public static ProcessSpec Of(int n, ClusterPlan plan, ClusterPaths paths)
    {
        var name = $"controller-manager-{n}";
        var (host, port) = (plan.Addresses.Host(n), plan.Addresses.Port(ControlPlaneAddresses.ControllerManagerPort, n));
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.ControllerManager,
            FileName = paths.Binary("mk-controller-manager"),
            Address = $"https://{host}:{port}",
            HealthUrl = $"https://{host}:{port}/healthz",
            LogFile = paths.Log(name),
            Environment = RuntimeSettings.ControllerManager,
            Arguments =
            [
                $"--kubeconfig={paths.Kubeconfig("controller-manager")}",
                $"--bind-address={host}",
                $"--secure-port={port}",
                $"--root-ca-file={paths.PkiFile("ca.crt")}",
                $"--service-account-private-key-file={paths.PkiFile("sa.key")}",
                $"--cluster-signing-cert-file={paths.PkiFile("ca.crt")}",
                $"--cluster-signing-key-file={paths.PkiFile("ca.key")}",
                "--allocate-node-cidrs=true",
                $"--cluster-cidr={plan.Spec.PodCidrs}",
                "--node-cidr-mask-size=24",
                $"--service-cluster-ip-range={plan.Spec.ServiceCidrs}",
                .. LeaderElection.Flags(name),
            ],
        };
    }
}
