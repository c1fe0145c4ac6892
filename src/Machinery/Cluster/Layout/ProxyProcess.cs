using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The proxy of a node, with the flags of kube-proxy.</summary>
public static class ProxyProcess
{
    public static ProcessSpec Of(int n, ClusterPlan plan, ClusterPaths paths)
    {
        var node = plan.NodeName(n);
        var name = $"proxy-{node}";
        // Without Services it still makes the routes and policies of pods, and leaves the usual ports to kube-proxy.
        var (mode, healthPort) = plan.Spec.IsDisabled(OptionalParts.Proxy) ? ("none", 10356) : (plan.Spec.ProxyMode, 10256);
        string[] balancers =
            plan.Spec.IsDisabled(OptionalParts.LoadBalancer) ? [] : [$"--load-balancer-cidrs={plan.Network.LoadBalancerCidr}"];
        var address = $"{plan.NodeIp(n)}:{healthPort}";
        // Including those that can be added later, without a restart of the proxy.
        var servers = Enumerable.Range(1, ClusterSpec.MaxReplicas).Select(plan.Addresses.ApiServer);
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
                $"--cluster-cidr={plan.Spec.PodCidrs}",
                $"--proxy-mode={mode}",
                .. balancers,
                $"--api-servers={string.Join(',', servers.Select(s => $"{s.Host}:{s.Port}"))}",
                $"--healthz-bind-address={address}",
                $"--metrics-bind-address={plan.NodeIp(n)}:{MetricsPort(plan)}",
                $"--metrics-clients={plan.Network.ControlPlane}",
            ],
        };
    }

    internal static int MetricsPort(ClusterPlan plan) => plan.Spec.IsDisabled(OptionalParts.Proxy) ? 10349 : 10249;
}
