using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Cli.Mk.Describing;

internal static class ServiceDescription
{
    /// <param name="slices">The service's EndpointSlices.</param>
    public static TabbedText Of(Service service, IReadOnlyList<EndpointSlice> slices)
    {
        var spec = service.Spec;
        var text = new TabbedText().Add(0, $"Name:\t{service.Name}").Add(0, $"Namespace:\t{service.Namespace}");
        text.Labels(service.Labels).Annotations(service.Annotations);
        text.Add(0, $"Selector:\t{Pairs(spec?.Selector)}").Add(0, $"Type:\t{spec?.Type}");
        if (spec?.IpFamilyPolicy is { } policy) text.Add(0, $"IP Family Policy:\t{policy}");
        if (spec?.IpFamilies is { Count: > 0 } families) text.Add(0, $"IP Families:\t{string.Join(',', families)}");
        text.Add(0, $"IP:\t{spec?.ClusterIP}");
        text.Add(0, $"IPs:\t{(spec?.ClusterIPs is { Count: > 0 } addresses ? string.Join(',', addresses) : "<none>")}");
        if (spec?.ExternalIPs is { Count: > 0 } external) text.Add(0, $"External IPs:\t{string.Join(',', external)}");
        if (spec?.ExternalName is { Length: > 0 } name) text.Add(0, $"External Name:\t{name}");
        if (service.Status?.LoadBalancer?.Ingress is { Count: > 0 } ingress)
            text.Add(0, $"LoadBalancer Ingress:\t{string.Join(", ", ingress.Select(AddressOf))}");
        foreach (var port in spec?.Ports ?? []) Port(text, port, slices);
        text.Add(0, $"Session Affinity:\t{spec?.SessionAffinity}");
        if (spec?.ExternalTrafficPolicy is { } outer) text.Add(0, $"External Traffic Policy:\t{outer}");
        if (spec?.InternalTrafficPolicy is { } inner) text.Add(0, $"Internal Traffic Policy:\t{inner}");
        return text;
    }

    private static string AddressOf(LoadBalancerIngress ingress) =>
        (string.IsNullOrEmpty(ingress.Ip) ? ingress.Hostname : ingress.Ip) + (ingress.IpMode is { } mode ? $" ({mode})" : "");

    private static void Port(TabbedText text, ServicePort port, IReadOnlyList<EndpointSlice> slices)
    {
        var name = string.IsNullOrEmpty(port.Name) ? "<unset>" : port.Name;
        text.Add(0, $"Port:\t{name}\t{port.Port}/{port.Protocol}").Add(0, $"TargetPort:\t{port.TargetPort}/{port.Protocol}");
        if (port.NodePort is > 0 and var node) text.Add(0, $"NodePort:\t{name}\t{node}/{port.Protocol}");
        text.Add(0, $"Endpoints:\t{Endpoints(port.Name ?? "", slices)}");
    }

    private static string Endpoints(string port, IReadOnlyList<EndpointSlice> slices)
    {
        const int Most = 3;
        List<string> all = [.. slices.SelectMany(slice => AddressesOf(slice, port))];
        return string.Join(',', all.Take(Most)) + (all.Count > Most ? $" + {all.Count - Most} more..." : "");
    }

    private static IEnumerable<string> AddressesOf(EndpointSlice slice, string port) =>
        from p in slice.Ports ?? []
        where (p.Name ?? "") == port
        from endpoint in slice.Endpoints ?? []
        where endpoint.Conditions?.Ready != false
        from address in endpoint.Addresses.Take(1)
        select $"{address}:{p.Port}";

    private static string Pairs(IReadOnlyDictionary<string, string>? labels) =>
        labels is { Count: > 0 } ? string.Join(',', labels.Sorted().Select(l => $"{l.Key}={l.Value}")) : "<none>";
}
