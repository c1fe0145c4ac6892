using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The proxy of a node, with the flags of kube-proxy.</summary>
public static class ProxyProcess
{
    public static ProcessSpec Of(int n, ClusterSpec spec, ClusterPaths paths)
    {
        var node = spec.NodeName(n);
        var name = $"proxy-{node}";
        var address = $"{spec.NodeIp(n)}:10256";
        // Including those that can be added later, without a restart of the proxy.
        var servers = Enumerable.Range(1, ClusterSpec.MaxReplicas).Select(new ControlPlaneAddresses(spec).ApiServer);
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
                $"--cluster-cidr={spec.PodCidrs}",
                $"--proxy-mode={spec.ProxyMode}",
                $"--load-balancer-cidrs={spec.Network.LoadBalancerCidr}",
                $"--api-servers={string.Join(',', servers.Select(s => $"{s.Host}:{s.Port}"))}",
                $"--healthz-bind-address={address}",
                $"--metrics-bind-address={spec.NodeIp(n)}:10249",
                $"--metrics-clients={spec.Network.ControlPlane}",
            ],
        };
    }
}
