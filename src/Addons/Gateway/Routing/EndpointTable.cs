using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>The ready endpoints of all Services. They change more often than routes do, so routes only name a backend.</summary>
internal sealed class EndpointTable
{
    private readonly ConcurrentDictionary<string, Dictionary<(string Name, bool IsUdp), string[]>> _services =
        new(StringComparer.Ordinal);

    /// <returns>Each as <c>address:port</c>.</returns>
    public string[] Of(Backend backend) => backend.ExternalAddress is { } address ? [address]
        : _services.GetValueOrDefault(backend.Service)?.GetValueOrDefault((backend.PortName, backend.IsUdp)) ?? [];

    /// <summary>The endpoint of an ExternalName has a host name.</summary>
    public static EndPoint Parse(string endpoint)
    {
        if (IPEndPoint.TryParse(endpoint, out var address)) return address;

        var colon = endpoint.LastIndexOf(':');
        return new DnsEndPoint(endpoint[..colon], int.Parse(endpoint.AsSpan(colon + 1), CultureInfo.InvariantCulture));
    }

    /// <param name="slices">All that the Service has.</param>
    public void Set(string service, IEnumerable<EndpointSlice> slices)
    {
        var ports = (from slice in slices
                     from port in slice.Ports ?? []
                     where port is { Port: > 0, Protocol: null or "TCP" or "UDP" }
                     from endpoint in slice.Endpoints ?? []
                     where endpoint.Conditions?.Ready != false
                     let address = endpoint.Addresses is [var first, ..] && IPAddress.TryParse(first, out var parsed) ? parsed : null
                     where address is not null
                     group new IPEndPoint(address, port.Port!.Value).ToString() by (port.Name ?? "", port.Protocol == "UDP"))
            .ToDictionary(port => port.Key, port => port.Distinct().ToArray());
        if (ports.Count == 0) _services.TryRemove(service, out _);
        else _services[service] = ports;
    }
}
