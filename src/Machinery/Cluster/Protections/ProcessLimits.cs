using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Cluster.Protections;

/// <summary>The limits that other programs apply for a local cluster, and that are therefore not counted.</summary>
internal static class ProcessLimits
{
    public static readonly Limit Connections = new("load-balancer-connections", 4000, "connections")
    {
        Rule = "The connections of the load balancer of `mk up` and `docker compose`. Further ones wait.",
        InKubernetes = "The load balancer is not a part of Kubernetes.",
    };

    public static readonly Limit Log = new("process-log-size", 64 * 1024 * 1024, "bytes")
    {
        Rule = "The log of a process that `mk up` starts, checked every 10 seconds. Above that, it is emptied, and the last 8 MiB "
            + "are kept in `NAME.log.1`.",
        InKubernetes = "The kubelet or journald rotates the logs of components.",
    };
}
