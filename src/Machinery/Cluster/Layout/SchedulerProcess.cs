using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A scheduler, with the flags of kube-scheduler.</summary>
public static class SchedulerProcess
{
    public static ProcessSpec Of(int n, ClusterPlan plan, ClusterPaths paths)
    {
        var name = $"scheduler-{n}";
        var (host, port) = (plan.Addresses.Host(n), plan.Addresses.Port(ControlPlaneAddresses.SchedulerPort, n));
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.Scheduler,
            FileName = paths.Binary("mk-scheduler"),
            Address = $"https://{host}:{port}",
            HealthUrl = $"https://{host}:{port}/healthz",
            LogFile = paths.Log(name),
            Environment = RuntimeSettings.Scheduler,
            Arguments =
            [
                $"--kubeconfig={paths.Kubeconfig("scheduler")}",
                $"--bind-address={host}",
                $"--secure-port={port}",
                .. LeaderElection.Flags(name),
            ],
        };
    }
}
