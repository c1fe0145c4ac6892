using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A cloud controller manager whose cloud is this machine, with the flags of Kubernetes' cloud-controller-manager.</summary>
public static class CloudControllerManagerProcess
{
    public static ProcessSpec Of(int n, ClusterPaths paths)
    {
        var name = $"cloud-controller-manager-{n}";
        var port = ControlPlaneAddresses.SharedPort(ControlPlaneAddresses.CloudControllerManagerPort, n);
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.CloudControllerManager,
            FileName = paths.Binary("mk-cloud-controller-manager"),
            Address = $"https://127.0.0.1:{port}",
            HealthUrl = $"https://127.0.0.1:{port}/healthz",
            LogFile = paths.Log(name),
            Environment = RuntimeSettings.Agent,
            Arguments =
            [
                $"--kubeconfig={paths.Kubeconfig("cloud-controller-manager")}",
                "--bind-address=127.0.0.1",
                $"--secure-port={port}",
                "--cloud-provider=local",
                $"--cloud-config={paths.CloudConfig}",
                .. LeaderElection.Flags(name),
            ],
        };
    }

    internal static ProcessSpec Of(int n, ClusterPlan plan, ClusterPaths paths)
    {
        var process = Of(n, paths);
        return !plan.Spec.IsDisabled(OptionalParts.LoadBalancer) ? process
            : process with { Arguments = [.. process.Arguments, "--controllers=*,-service-lb-controller"] };
    }
}
