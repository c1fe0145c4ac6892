using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Machinery.Api.Rules.NodeLoadBalancers;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;

/// <param name="Problem">Why the Service has no address, or lacks those of some nodes.</param>
internal sealed record NodeAddresses(Service Service, IReadOnlyList<LoadBalancerIngress> Ingress, string? Problem);

/// <summary>Gives each Service the addresses of the nodes on which all its ports are free. It keeps a port that other Services and pods
/// ask for later, but yields to a program of the machine, which may only have been restarting. Pure.</summary>
/// <param name="hostPorts">The pods that have a port, by node and port.</param>
/// <param name="hasReadyPod">Whether a Service has a ready endpoint on the node of this name.</param>
internal sealed class NodeAddressPlan(IReadOnlyCollection<Service> services, IReadOnlyCollection<Node> nodes,
    ILookup<(string Node, string Port), string> hostPorts, Func<Service, string, bool> hasReadyPod)
{
    private const string Remedy = "Choose another port, or give Services their own addresses with `mk init --load-balancer-pool RANGE`";
    private const int SshPort = 22;

    private static readonly string[] WebPorts = [PortName(GatewayDemand.HttpPort, "TCP"), PortName(GatewayDemand.HttpsPort, "TCP")];

    /// <summary>The Service that has a port, on all nodes.</summary>
    private readonly Dictionary<string, Service> _owners = new(StringComparer.Ordinal);

    public List<NodeAddresses> Decide()
    {
        var wanting = GatewayDemand.ByPrecedence(services.Where(s => LoadBalancerPlan.Wants(s) && !HasForeignAddress(s)));

        // The gateway starts on demand, so it gets its two ports even if it comes later, but not from another Ingress controller.
        if (services.FirstOrDefault(IsGateway) is { } gateway && !wanting.Any(s => WebPorts.All(port => Holds(s, port))))
            Claim(gateway, WebPorts);
        foreach (var service in wanting) Claim(service, PortsOf(service).Where(port => Holds(service, port)));
        foreach (var service in services)
        {
            Claim(service, (service.Spec?.Ports ?? []).Where(p => p.NodePort > 0).Select(p => PortName(p.NodePort!.Value, p.Protocol)));

            // The gateway's host ports stay taken while its pods are replaced.
            if (IsGateway(service)) Claim(service, PortsOf(service));
        }

        return [.. wanting.Select(Decide)];
    }

    /// <summary>Such as one from MetalLB. An address from an earlier pool comes with the finalizer.</summary>
    private static bool HasForeignAddress(Service service) =>
        service.Status?.LoadBalancer?.Ingress is [_, ..] && !HasNodeAddresses(service) && !ServiceWriter.HasFinalizer(service);

    private static bool IsGateway(Service service) => service is { Namespace: GatewayDemand.AddonNamespace, Name: GatewayDemand.AddonName };

    private static IEnumerable<string> PortsOf(Service service) => (service.Spec?.Ports ?? []).Select(p => PortName(p.Port, p.Protocol));

    /// <param name="node">Null for any node.</param>
    private static bool Holds(Service service, string port, Node? node = null) => (service.Status?.LoadBalancer?.Ingress ?? []).Any(i =>
        node?.InternalIPs.Concat(node.ExternalIPs).Contains(i.Ip) != false
        && i.Ports?.Any(p => PortName(p.Port, p.Protocol) == port) == true);

    /// <summary>As in k3s, an external address takes the place of the internal one, unless the Service asks for that.</summary>
    private static IEnumerable<string> AddressesOf(Node node, ServiceSpec spec)
    {
        var addresses = spec.LoadBalancerIP is { Length: > 0 } requested
            ? node.InternalIPs.Union(node.ExternalIPs).Where(ip => ip == requested)
            : node.PublishedIPs;
        return addresses.Where(ip => spec.IpFamilies?.Contains(IpFamily.Of(ip)?.Name) != false);
    }

    private NodeAddresses Decide(Service service)
    {
        var spec = service.Spec!;
        if (ConflictInCluster(service) is { } conflict) return new(service, [], $"{conflict}. {Remedy}");
        var candidates = nodes.Where(n => LoadBalancerPlan.Target(n) is not null && n.Annotations.ContainsKey(ListenersKey)
            && AddressesOf(n, spec).Any()).OrderBy(n => n.Name, StringComparer.Ordinal).ToList();
        if (candidates.Count == 0)
        {
            return new(service, [], spec.LoadBalancerIP is { Length: > 0 } requested
                ? $"loadBalancerIP {requested} is not the address of an available node, and the cluster has no --load-balancer-pool"
                : "there are no available nodes: each is excluded from load balancers, or its mk-agent has not reported its ports yet");
        }

        var problem = candidates.Select(n => ConflictOn(n, service)).FirstOrDefault(c => c is not null);
        var free = candidates.FindAll(n => ConflictOn(n, service) is null);
        if (free.Count > 0) Claim(service, PortsOf(service));

        // While no node can serve it, the Service has the addresses of all, and so keeps its ports.
        var serving = free.FindAll(n => n.IsReady && (spec.ExternalTrafficPolicy != "Local" || hasReadyPod(service, n.Name)));
        List<PortStatus> ports = [.. (spec.Ports ?? []).Select(p => new PortStatus { Port = p.Port, Protocol = p.Protocol ?? "TCP" })];
        var ingress = (serving.Count > 0 ? serving : free).SelectMany(n => AddressesOf(n, spec))
            .Distinct().Select(ip => new LoadBalancerIngress { Ip = ip, IpMode = "VIP", Ports = ports });
        return new(service, [.. ingress], problem is null ? null : $"{problem}. {Remedy}");
    }

    private void Claim(Service service, IEnumerable<string> ports)
    {
        foreach (var port in ports) _owners.TryAdd(port, service);
    }

    private string? ConflictInCluster(Service service)
    {
        foreach (var port in service.Spec!.Ports ?? [])
        {
            var name = PortName(port.Port, port.Protocol);
            if (port is { Protocol: null or "TCP", Port: not SshPort } && GatewayDemand.IsReserved(port.Port))
                return $"port {name} of the nodes is reserved for the cluster's components";
            if (_owners.GetValueOrDefault(name) is not { } owner || owner.Uid == service.Uid) continue;
            return $"port {name} of the nodes is used by "
                + (IsGateway(owner) ? "the gateway, which `mk init --disable gateway` turns off" : $"Service {owner.Key}");
        }

        return null;
    }

    private string? ConflictOn(Node node, Service service)
    {
        var listeners = node.Annotations[ListenersKey].Split(',');
        foreach (var port in PortsOf(service))
        {
            if (!Holds(service, port, node) && hostPorts[(node.Name, port)].Min(StringComparer.Ordinal) is { } pod)
                return $"port {port} of node {node.Name} is a host port of pod {pod}";
            if (listeners.Contains(port)) return $"port {port} of node {node.Name} is used by a program of that machine";
        }

        return null;
    }
}
