using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The proxy of a node, with the flags of kube-proxy.</summary>
public static class ProxyProcess
{
    public static ProcessSpec Of(int n, ClusterSpec spec, ClusterPaths paths)
    {
        var node = spec.NodeName(n);
        var name = $"proxy-{node}";
        // Without Services it still makes the routes and policies of pods, and leaves the usual ports to kube-proxy.
        var (mode, healthPort) = spec.IsDisabled(OptionalParts.Proxy) ? ("none", 10356) : (spec.ProxyMode, 10256);
        string[] balancers = spec.IsDisabled(OptionalParts.LoadBalancer) ? [] : [$"--load-balancer-cidrs={spec.Network.LoadBalancerCidr}"];
        var address = $"{spec.NodeIp(n)}:{healthPort}";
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
                $"--proxy-mode={mode}",
                .. balancers,
                $"--api-servers={string.Join(',', servers.Select(s => $"{s.Host}:{s.Port}"))}",
                $"--healthz-bind-address={address}",
                $"--metrics-bind-address={spec.NodeIp(n)}:{MetricsPort(spec)}",
                $"--metrics-clients={spec.Network.ControlPlane}",
            ],
        };
    }

    internal static int MetricsPort(ClusterSpec spec) => spec.IsDisabled(OptionalParts.Proxy) ? 10349 : 10249;
}
