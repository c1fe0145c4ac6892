using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>Passes the DNS queries of nodes and pods to name servers that only the machine can reach, such as systemd-resolved on
/// 127.0.0.53. It follows changes of the machine's <c>/etc/resolv.conf</c>.</summary>
internal static class ResolverProcess
{
    public static ProcessSpec Of(ClusterPlan plan, ClusterPaths paths) => new()
    {
        Name = "resolver",
        Kind = ProcessKind.Resolver,
        FileName = "dnsmasq",
        Address = $"dns://{plan.Network.ControlPlane}:{WayOut.ResolverPort}",
        LogFile = paths.Log("resolver"),
        Arguments =
        [
            "--keep-in-foreground", "--conf-file=/dev/null", "--pid-file=", "--log-facility=-", "--no-hosts", "--cache-size=0",
            "--dns-forward-max=1000", "--bind-interfaces", $"--listen-address={plan.Network.ControlPlane}",
            $"--port={WayOut.ResolverPort}",
        ],
    };

    /// <summary>The resolver configuration that kubelets give to pods.</summary>
    public static string PodConfigFile(ClusterPaths paths) => Path.Combine(paths.Conf, "pods.resolv");
}
