using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Node.Proxy.Services;

/// <summary>Joins Services with their EndpointSlices into one state per port, ordered by name. Pure. Services without a
/// cluster IP (headless, ExternalName) have no rules; only IPv4 is proxied.</summary>
public static class ServiceTable
{
    private const string ServiceNameLabel = "kubernetes.io/service-name";
    private const int DefaultAffinitySeconds = 10800;

    public static IReadOnlyList<ServicePortState> Build(IEnumerable<Service> services, IEnumerable<EndpointSlice> slices, string nodeName,
        string? zone = null)
    {
        var slicesByService = slices
            .Where(s => s.AddressType == "IPv4" && s.Labels.ContainsKey(ServiceNameLabel))
            .ToLookup(s => $"{s.Namespace}/{s.Labels[ServiceNameLabel]}", StringComparer.Ordinal);
        return [.. services.Where(IsProxied)
            .SelectMany(s => PortsOf(s, [.. slicesByService[s.Key]], nodeName, zone))
            .OrderBy(p => p.Name)];
    }

    private static bool IsProxied(Service service) =>
        service.Spec is { Type: not "ExternalName" } spec && IsIPv4(spec.ClusterIP);

    private static IEnumerable<ServicePortState> PortsOf(Service service, IReadOnlyList<EndpointSlice> slices, string nodeName,
        string? zone)
    {
        var spec = service.Spec!;
        var external = spec.Type is "NodePort" or "LoadBalancer";
        foreach (var port in (spec.Ports ?? []).Where(p => IsPort(p.Port)))
        {
            yield return new ServicePortState
            {
                Name = new ServicePortName(service.Namespace, service.Name, port.Name ?? "", (port.Protocol ?? "TCP").ToLowerInvariant()),
                ClusterIP = spec.ClusterIP!,
                Port = port.Port,
                NodePort = external && IsPort(port.NodePort) ? port.NodePort.Value : 0,
                ExternalIPs = Sorted(spec.ExternalIPs),
                LoadBalancerIPs = spec.Type == "LoadBalancer" ? Sorted(IngressAddresses(service)) : [],
                SourceRanges = spec.Type == "LoadBalancer" ? SortedRanges(spec.LoadBalancerSourceRanges) : [],
                AffinitySeconds = spec.SessionAffinity == "ClientIP"
                    ? spec.SessionAffinityConfig?.ClientIP?.TimeoutSeconds ?? DefaultAffinitySeconds
                    : null,
                InternalLocal = spec.InternalTrafficPolicy == "Local",
                ExternalLocal = spec.ExternalTrafficPolicy == "Local" && (external || spec.ExternalIPs is { Count: > 0 }),
                HealthCheckNodePort = spec is { Type: "LoadBalancer", ExternalTrafficPolicy: "Local" } ? spec.HealthCheckNodePort ?? 0 : 0,
                Endpoints = EndpointsOf(slices, port, nodeName, zone),
            };
        }
    }

    /// <summary>A load balancer in mode Proxy delivers to the node's own addresses, so its address must not be short-cut.</summary>
    private static IEnumerable<string> IngressAddresses(Service service) =>
        (service.Status?.LoadBalancer?.Ingress ?? []).Where(i => i.Ip is not null && i.IpMode is null or "VIP").Select(i => i.Ip!);

    private static IReadOnlyList<EndpointInfo> EndpointsOf(IReadOnlyList<EndpointSlice> slices, Machinery.Api.Types.Core.ServicePort port,
        string nodeName, string? zone)
    {
        var byAddress = new SortedDictionary<string, EndpointInfo>(StringComparer.Ordinal);
        foreach (var slice in slices)
        {
            foreach (var slicePort in slice.Ports ?? [])
            {
                if (!IsPort(slicePort.Port) || (slicePort.Name ?? "") != (port.Name ?? "")
                    || (slicePort.Protocol ?? "TCP") != (port.Protocol ?? "TCP"))
                    continue;
                foreach (var endpoint in slice.Endpoints ?? [])
                {
                    if (endpoint.Addresses.Count == 0 || !IsIPv4(endpoint.Addresses[0])) continue;
                    var info = Read(endpoint, slicePort.Port.Value, nodeName, zone);
                    // An address may sit in two slices for a moment while it moves: the more usable entry counts.
                    if (!byAddress.TryGetValue(info.Address, out var known) || (!known.Ready && info.Ready)) byAddress[info.Address] = info;
                }
            }
        }
        return [.. byAddress.Values];
    }

    private static EndpointInfo Read(Endpoint endpoint, int port, string nodeName, string? zone)
    {
        var ready = endpoint.Conditions?.Ready ?? true;
        return new EndpointInfo(endpoint.Addresses[0], port, endpoint.NodeName == nodeName, ready,
            endpoint.Conditions?.Serving ?? ready, endpoint.Conditions?.Terminating ?? false)
        {
            ForNode = endpoint.Hints?.ForNodes is { Count: > 0 } nodes ? nodes.Any(n => n.Name == nodeName) : null,
            ForZone = endpoint.Hints?.ForZones is { Count: > 0 } zones ? zones.Any(z => z.Name == zone) : null,
        };
    }

    private static IReadOnlyList<string> Sorted(IEnumerable<string>? addresses) =>
        [.. (addresses ?? []).Where(IsIPv4).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>In the form in which the kernel's tools print them: <c>10.1.2.3/24</c> becomes <c>10.1.2.0/24</c>.</summary>
    private static IReadOnlyList<string> SortedRanges(IEnumerable<string>? ranges) =>
        [.. (ranges ?? []).Select(r => r.Trim())
            .Where(r => IsIPv4(r.Split('/')[0]) && IPNetwork.TryParse(r, out _))
            .Select(r => IPNetwork.Parse(r).ToString())
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal)];

    /// <summary>The kernel's tools refuse other numbers, and with them every rule.</summary>
    private static bool IsPort([NotNullWhen(true)] int? number) => number is > 0 and <= ushort.MaxValue;

    /// <summary>In the usual form only. The kernel's tools refuse others, such as <c>0x0a.1.1.1</c>, and with them every rule.</summary>
    internal static bool IsIPv4(string? address) =>
        IPAddress.TryParse(address, out var parsed) && parsed.AddressFamily == AddressFamily.InterNetwork && parsed.ToString() == address;
}
