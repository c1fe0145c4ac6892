using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Node.Proxy.Services.Protections;

namespace MiniKube.Node.Proxy.Services;

/// <summary>Joins Services with their EndpointSlices into one state per port, ordered by name. Pure. Services without a
/// cluster IP of the family (headless, ExternalName) have no rules. Addresses and ports that the kernel's tools would refuse, and with
/// them every rule, are left out.</summary>
/// <param name="zone">That of the node; null if it has none.</param>
/// <param name="namespaceLimit">The size of the Services of a namespace together; see <see cref="PortSize"/>. Every write takes time for
/// all rules that the kernel has, so the largest Services of a namespace that exceeds it are left out.</param>
public sealed class ServiceTable(IpFamily family, string nodeName, string? zone = null,
    int? namespaceLimit = ProxyOptions.DefaultNamespaceLimit)
{
    private const string ServiceNameLabel = "kubernetes.io/service-name";
    private const int DefaultAffinitySeconds = 10800;

    private readonly ConditionalWeakTable<Service, Joined> _joined = [];

    private sealed record Joined(Service Service, EndpointSlice[] Slices, long Size, Lazy<ServicePortState[]> Ports);

    public string? Zone => zone;

    /// <summary>The node's address in this family; null if it is not known.</summary>
    public string? NodeIP { get; init; }

    /// <summary>Its external address in this family; null if it has none.</summary>
    public string? ExternalIP { get; init; }

    /// <summary>False if the kernel cannot remember clients.</summary>
    public bool HasSessionAffinity { get; init; } = true;

    /// <summary>The Services that the last <see cref="Build"/> left out because their namespace exceeds the limit.</summary>
    public IReadOnlyList<Service> TooLarge { get; private set; } = [];

    /// <summary>The ports of a Service are the same objects as in the last call, unless it or one of its slices has changed, or one of
    /// its addresses has another owner.</summary>
    public IReadOnlyList<ServicePortState> Build(IEnumerable<Service> services, IEnumerable<EndpointSlice> slices)
    {
        var slicesByService = slices
            .Where(s => s.AddressType == family.Name && s.Labels.ContainsKey(ServiceNameLabel))
            .ToLookup(s => $"{s.Namespace}/{s.Labels[ServiceNameLabel]}", StringComparer.Ordinal);
        List<ServicePortState> ports = [];
        List<Service> tooLarge = [];
        foreach (var ns in services.Select(s => Join(s, [.. slicesByService[s.Key]])).GroupBy(j => j.Service.Namespace))
        {
            var left = namespaceLimit ?? long.MaxValue;
            var fits = ns.Sum(j => j.Size) <= left;
            foreach (var joined in fits ? ns : ns.OrderBy(j => j.Size).ThenBy(j => j.Service.Name, StringComparer.Ordinal).AsEnumerable())
            {
                if ((left -= joined.Size) >= 0) ports.AddRange(joined.Ports.Value);
                else tooLarge.Add(joined.Service);
            }
        }
        TooLarge = tooLarge;
        ports.Sort((one, other) => one.Name.CompareTo(other.Name));
        return WithoutConflicts(ports);
    }

    /// <summary>Gives each pair of address and port one owner. Cluster IPs come first, then the addresses of load balancers, so that an
    /// external IP can neither take them over nor bypass source ranges.</summary>
    private static List<ServicePortState> WithoutConflicts(List<ServicePortState> ports)
    {
        var taken = ports.Select(p => (p.ClusterIP, p.Protocol, p.Port)).ToHashSet();
        return ports.ConvertAll(p => Claim(p, p.LoadBalancerIPs) is { } free ? p with { LoadBalancerIPs = free } : p)
            .ConvertAll(p => Claim(p, p.ExternalIPs) is { } free ? p with { ExternalIPs = free } : p);

        // Returns the addresses that were free, or null if all were.
        string[]? Claim(ServicePortState port, IReadOnlyList<string> addresses)
        {
            string[] free = [.. addresses.Where(ip => taken.Add((ip, port.Protocol, port.Port)))];
            return free.Length < addresses.Count ? free : null;
        }
    }

    private Joined Join(Service service, EndpointSlice[] slices)
    {
        if (!_joined.TryGetValue(service, out var joined) || !joined.Slices.SequenceEqual(slices, ReferenceEqualityComparer.Instance))
            _joined.AddOrUpdate(service, joined = new(service, slices, SizeOf(service, slices), new(() => [.. PortsOf(service, slices)])));
        return joined;
    }

    /// <summary>Computed without the ports, which can have millions of endpoints together.</summary>
    private long SizeOf(Service service, EndpointSlice[] slices)
    {
        if (ClusterIPOf(service) is null || service.Spec is not { Ports: { } ports } spec) return 0;
        var addresses = 1L + (spec.ExternalIPs?.Count ?? 0) + IngressAddresses(service).Count() + (spec.HealthCheckNodePort > 0 ? 1 : 0);
        return PortSize.Of((ports.Count * addresses) + ports.Count(p => p.NodePort > 0),
            (long)ports.Count * ServiceTypes.SourceRanges(service).Count,
            slices.Sum(s => (long)(s.Ports?.Count ?? 0) * (s.Endpoints?.Count ?? 0)), spec.SessionAffinity == "ClientIP");
    }

    private string? ClusterIPOf(Service service) =>
        service.Spec is { Type: not "ExternalName" } spec ? family.First([spec.ClusterIP, .. spec.ClusterIPs ?? []]) : null;

    private IEnumerable<ServicePortState> PortsOf(Service service, IReadOnlyList<EndpointSlice> slices)
    {
        if (ClusterIPOf(service) is not { } ip || service.Spec is not { } spec) yield break;
        var targets = slices.Where(s => s.Endpoints is { Count: > 0 })
            .SelectMany(s => (s.Ports ?? []).Where(p => IsPort(p.Port)), (slice, port) => (Slice: slice, Port: port))
            .ToLookup(t => (t.Port.Name ?? "", t.Port.Protocol ?? "TCP"), t => (t.Slice, t.Port.Port!.Value));
        var external = spec.Type is "NodePort" or "LoadBalancer";
        var balancers = spec.Type == "LoadBalancer" ? Sorted(BalancerAddresses(service)) : [];
        var ranges = spec.Type == "LoadBalancer" ? SortedRanges(ServiceTypes.SourceRanges(service), balancers) : [];
        foreach (var port in (spec.Ports ?? []).Where(p => IsPort(p.Port)))
        {
            yield return new ServicePortState
            {
                Name = new ServicePortName(service.Namespace, service.Name, port.Name ?? "", (port.Protocol ?? "TCP").ToLowerInvariant()),
                ClusterIP = ip,
                Port = port.Port,
                NodePort = external && IsPort(port.NodePort) ? port.NodePort.Value : 0,
                ExternalIPs = Sorted(spec.ExternalIPs),
                LoadBalancerIPs = balancers,
                SourceRanges = ranges,
                AffinitySeconds = HasSessionAffinity && spec.SessionAffinity == "ClientIP"
                    ? spec.SessionAffinityConfig?.ClientIP?.TimeoutSeconds ?? DefaultAffinitySeconds
                    : null,
                InternalLocal = spec.InternalTrafficPolicy == "Local",
                ExternalLocal = spec.ExternalTrafficPolicy == "Local" && (external || spec.ExternalIPs is { Count: > 0 }),
                HealthCheckNodePort = spec is { Type: "LoadBalancer", ExternalTrafficPolicy: "Local" } ? spec.HealthCheckNodePort ?? 0 : 0,
                Endpoints = EndpointsOf(targets[(port.Name ?? "", port.Protocol ?? "TCP")]),
            };
        }
    }

    /// <summary>A load balancer in mode Proxy delivers to the node's own addresses, so its address must not be short-cut.</summary>
    private static IEnumerable<string> IngressAddresses(Service service) =>
        (service.Status?.LoadBalancer?.Ingress ?? []).Where(i => i.Ip is not null && i.IpMode is null or "VIP").Select(i => i.Ip!);

    /// <summary>A load balancer on the nodes publishes their external addresses. It also answers on this node's internal address, to
    /// which a cloud or a router may translate the external one.</summary>
    private IEnumerable<string> BalancerAddresses(Service service)
    {
        var published = IngressAddresses(service).ToList();
        var hasExternal = NodeLoadBalancers.HasNodeAddresses(service) && published.Exists(ip => ip == ExternalIP);
        return hasExternal && NodeIP is not null ? [.. published, NodeIP] : published;
    }

    private IReadOnlyList<EndpointInfo> EndpointsOf(IEnumerable<(EndpointSlice Slice, int Port)> targets)
    {
        var byAddress = new SortedDictionary<string, EndpointInfo>(StringComparer.Ordinal);
        foreach (var (slice, port) in targets)
        {
            foreach (var endpoint in slice.Endpoints ?? [])
            {
                if (family.First(endpoint.Addresses.Take(1)) is not { } ip) continue;
                var info = Read(endpoint, ip, port);
                // An address may sit in two slices for a moment while it moves: the more usable entry counts.
                if (!byAddress.TryGetValue(info.Address, out var known) || (!known.Ready && info.Ready)) byAddress[info.Address] = info;
            }
        }
        return [.. byAddress.Values];
    }

    private EndpointInfo Read(Endpoint endpoint, string ip, int port) => new(ip, port, endpoint.NodeName == nodeName,
        endpoint.Conditions?.Ready ?? true, endpoint.Conditions?.Serving ?? true, endpoint.Conditions?.Terminating ?? false)
    {
        NodeName = endpoint.NodeName,
        ForNode = endpoint.Hints?.ForNodes is { Count: > 0 } nodes ? nodes.Any(n => n.Name == nodeName) : null,
        ForZone = endpoint.Hints?.ForZones is { Count: > 0 } zones ? zones.Any(z => z.Name == zone) : null,
    };

    private IReadOnlyList<string> Sorted(IEnumerable<string>? addresses) =>
        [.. (addresses ?? []).Select(family.Normalize).OfType<string>().Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>In the form in which the kernel's tools print them: <c>10.1.2.3/24</c> becomes <c>10.1.2.0/24</c>. If no range is of
    /// this family, the result is one that contains no client.</summary>
    private IReadOnlyList<string> SortedRanges(IReadOnlyList<string> ranges, IReadOnlyList<string> balancers)
    {
        if (ranges.Count == 0) return [];
        var networks = ranges.Where(r => family.Normalize(r.Split('/')[0]) is not null && IPNetwork.TryParse(r, out _))
            .Select(IPNetwork.Parse).DefaultIfEmpty(new IPNetwork(family.Address(0), family.Bits)).ToList();
        // A node that answers for a load balancer address also connects from that address.
        if (IPAddress.TryParse(NodeIP, out var node) && networks.Any(n => n.Contains(node)))
            networks.AddRange(balancers.Select(ip => new IPNetwork(IPAddress.Parse(ip), family.Bits)));
        return [.. networks.Select(IpFamily.Text).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
    }

    private static bool IsPort([NotNullWhen(true)] int? number) => number is > 0 and <= ushort.MaxValue;
}
