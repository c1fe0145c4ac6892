using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Cli.Mk.Describing;

internal static class ServiceDescription
{
    private const int MaxAddresses = 3;

    /// <param name="slices">The service's EndpointSlices.</param>
    public static TabbedText Of(Service service, IReadOnlyList<EndpointSlice> slices)
    {
        var spec = service.Spec ?? new();
        var text = Pieces.Head(service).LabelsAndAnnotations(service).Fields(0,
            ("Selector", Pieces.Pairs(spec.Selector)),
            ("Type", spec.Type ?? ""),
            ("IP Family Policy", spec.IpFamilyPolicy),
            ("IP Families", Joined(spec.IpFamilies) ?? Pieces.None),
            ("IP", spec.ClusterIP ?? ""),
            ("IPs", Joined(spec.ClusterIPs) ?? Pieces.None),
            ("External IPs", Joined(spec.ExternalIPs)),
            ("Desired LoadBalancer IP", Pieces.IfAny(spec.LoadBalancerIP)),
            ("External Name", Pieces.IfAny(spec.ExternalName)),
            ("LoadBalancer Ingress", Pieces.IfAny(string.Join(", ", (service.Status?.LoadBalancer?.Ingress ?? []).Select(AddressOf)))));
        foreach (var port in spec.Ports ?? []) Port(text, port, slices);
        return text.Fields(0,
            ("Session Affinity", spec.SessionAffinity ?? ""),
            ("External Traffic Policy", Pieces.IfAny(spec.ExternalTrafficPolicy)),
            ("Internal Traffic Policy", spec.InternalTrafficPolicy),
            ("HealthCheck NodePort", spec.HealthCheckNodePort is > 0 and var health ? health : null),
            ("LoadBalancer Source Ranges", Joined(spec.LoadBalancerSourceRanges)),
            ("Traffic Distribution", spec.TrafficDistribution));
    }

    /// <summary>The first ready addresses of the port with this name.</summary>
    public static string Endpoints(string port, IReadOnlyList<EndpointSlice> slices)
    {
        List<(string Address, bool IsReady)> all = [.. slices.SelectMany(slice => AddressesOf(slice, port))];
        List<int> ready = [.. Enumerable.Range(0, all.Count).Where(i => all[i].IsReady)];
        // Like kubectl, this says "+ 0 more" if the remaining endpoints are not ready.
        var more = ready.Count >= MaxAddresses && ready[MaxAddresses - 1] < all.Count - 1 ? $" + {ready.Count - MaxAddresses} more..." : "";
        return slices.Count == 0 ? Pieces.None : string.Join(',', ready.Take(MaxAddresses).Select(i => all[i].Address)) + more;
    }

    private static string? Joined(IReadOnlyList<string>? words) => Pieces.IfAny(string.Join(',', words ?? []));

    private static string? AddressOf(LoadBalancerIngress ingress) =>
        string.IsNullOrEmpty(ingress.Ip) ? ingress.Hostname : ingress.Ip + (ingress.IpMode is { } mode ? $" ({mode})" : "");

    private static void Port(TabbedText text, ServicePort port, IReadOnlyList<EndpointSlice> slices)
    {
        var name = Pieces.IfAny(port.Name) ?? Pieces.Unset;
        text.Fields(0, ("Port", $"{name}\t{port.Port}/{port.Protocol}"), ("TargetPort", $"{port.TargetPort}/{port.Protocol}"),
            ("AppProtocol", port.AppProtocol), ("NodePort", port.NodePort > 0 ? $"{name}\t{port.NodePort}/{port.Protocol}" : null),
            ("Endpoints", Endpoints(port.Name ?? "", slices)));
    }

    private static IEnumerable<(string, bool)> AddressesOf(EndpointSlice slice, string port) =>
        from number in slice.Ports is { Count: > 0 } ports ? ports.Where(p => (p.Name ?? "") == port).Select(p => p.Port) : [null]
        from endpoint in slice.Endpoints ?? []
        from address in endpoint.Addresses.Take(1)
        select (number is null ? address : Pieces.HostPort(address, number), endpoint.Conditions?.Ready != false);
}
