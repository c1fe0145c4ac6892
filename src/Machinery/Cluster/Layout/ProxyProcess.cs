using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The proxy of a node, with the flags of kube-proxy.</summary>
public static class ProxyProcess
{
    public static ProcessSpec Of(int n, ClusterPaths paths)
    {
        var node = ClusterNetwork.NodeName(n);
        var name = $"proxy-{node}";
        var address = $"{ClusterNetwork.NodeIp(n)}:10256";
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.Proxy,
            Node = n,
            NetworkNamespace = ClusterNetwork.NodeNamespace(n),
            FileName = paths.Binary("mk-proxy"),
            Address = "http://" + address,
            HealthUrl = $"http://{address}/healthz",
            LogFile = paths.Log(name),
            Environment = RuntimeSettings.Agent,
            Arguments =
            [
                $"--kubeconfig={paths.Kubeconfig("proxy-" + node)}",
                $"--hostname-override={node}",
                $"--cluster-cidr={ClusterNetwork.PodCidr}",
                $"--load-balancer-cidrs={ClusterNetwork.LoadBalancerCidr}",
                $"--healthz-bind-address={address}",
                $"--metrics-bind-address={ClusterNetwork.NodeIp(n)}:10249",
            ],
        };
    }
}
