using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>The addresses of Services and of their pods: Endpoints, EndpointSlices, ServiceCIDRs and IPAddresses.</summary>
internal static class AddressDescription
{
    private const string PortHeaders = "Name\tPort\tProtocol";

    public static TabbedText Endpoints(Endpoints endpoints)
    {
        var text = Pieces.Head(endpoints).LabelsAndAnnotations(endpoints).Add(0, "Subsets:");
        foreach (var subset in endpoints.Subsets ?? [])
        {
            text.Fields(1, ("Addresses", Joined(subset.Addresses)), ("NotReadyAddresses", Joined(subset.NotReadyAddresses)));
            if (subset.Ports is { Count: > 0 } ports)
                text.Add(1, "Ports:").Table(2, PortHeaders, ports.Select(p => Port(p.Name, p.Port, p.Protocol)));
            text.Add(0, "");
        }

        return text;
    }

    public static TabbedText Slice(EndpointSlice slice)
    {
        var text = Pieces.Head(slice).LabelsAndAnnotations(slice).Fields(0, ("AddressType", slice.AddressType));
        if (slice.Ports is not { Count: > 0 } ports) text.Add(0, "Ports: <unset>");
        else text.Add(0, "Ports:").Table(1, PortHeaders, ports.Select(p => Port(p.Name, p.Port, p.Protocol)));
        text.Add(0, slice.Endpoints is { Count: > 0 } ? "Endpoints:" : "Endpoints: <none>");
        foreach (var endpoint in slice.Endpoints ?? [])
            text.Fields(1, ("- Addresses", Pieces.OrNone(string.Join(", ", endpoint.Addresses))))
                .Add(2, "Conditions:").Fields(3, ("Ready", endpoint.Conditions?.Ready is { } ready ? Pieces.Truth(ready) : Pieces.Unset))
                .Fields(2, ("Hostname", Pieces.OrUnset(endpoint.Hostname)),
                    ("TargetRef", endpoint.TargetRef is { } target ? $"{target.Kind}/{target.Name}" : null),
                    ("NodeName", Pieces.OrUnset(endpoint.NodeName)), ("Zone", Pieces.OrUnset(endpoint.Zone)));
        return text;
    }

    public static TabbedText Range(ServiceCIDR range)
    {
        var text = Pieces.Head(range).LabelsAndAnnotations(range).Fields(0, ("CIDRs", string.Join(", ", range.Spec?.Cidrs ?? [])));
        return range.Status?.Conditions is { Count: > 0 } conditions
            ? text.Add(0, "Status:").Conditions("Type\tStatus\tLastTransitionTime\tReason\tMessage",
                conditions.Select(c => $"{c.Type}\t{c.Status}\t{Pieces.Moment(c.LastTransitionTime)}\t{c.Reason}\t{c.Message}"))
            : text;
    }

    public static TabbedText Address(IPAddress address)
    {
        var text = Pieces.Head(address).LabelsAndAnnotations(address);
        return address.Spec?.ParentRef is { } parent
            ? text.Section("Parent Reference", ("Group", parent.Group ?? ""), ("Resource", parent.Resource),
                ("Namespace", parent.Namespace ?? ""), ("Name", parent.Name))
            : text;
    }

    private static string Joined(IReadOnlyList<EndpointAddress>? addresses) =>
        Pieces.OrNone(string.Join(',', (addresses ?? []).Select(a => a.Ip)));

    private static string Port(string? name, int? number, string? protocol) =>
        $"{Pieces.IfAny(name) ?? Pieces.Unset}\t{Pieces.OrUnset(number)}\t{protocol}";
}
