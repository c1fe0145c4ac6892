using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Nftables;

/// <summary>Numbers the endpoints of the ports with session affinity. An endpoint that was away gets a new number, so that its former
/// clients stay where they have gone meanwhile.</summary>
internal sealed class AffinityKeys
{
    private Dictionary<(ServicePortName Port, string Address), uint> _numbers = [];
    private uint _last;

    public uint Of(ServicePortState port, EndpointInfo endpoint) => _numbers[(port.Name, endpoint.Address)];

    public void Update(IEnumerable<ServicePortState> ports) => _numbers = ports
        .Where(port => port.AffinitySeconds is not null)
        .SelectMany(port => EndpointSelection.For(port).Reachable.Select(endpoint => (port.Name, endpoint.Address)))
        .Distinct()
        .ToDictionary(key => key, key => _numbers.TryGetValue(key, out var number) ? number : ++_last);
}
