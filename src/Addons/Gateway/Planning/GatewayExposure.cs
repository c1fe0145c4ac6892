using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Machinery.Controllers.Gateways.GatewayDemand;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>How clients reach a Gateway, or the Ingresses.</summary>
/// <param name="Service">The name of the Service that leads to it.</param>
/// <param name="TargetOf">The port on which the pods listen for a port of the clients; null if there is none yet.</param>
internal sealed record GatewayExposure(string Service, IReadOnlyList<string> Addresses, Func<int, int?> TargetOf)
{
    /// <summary>Names a load balancer that gets the traffic for a host port of the add-on.</summary>
    public Problem? Conflict { get; init; }

    /// <summary>Whether Ingresses and other Gateways have the same addresses.</summary>
    public bool IsShared => Service == AddonName;

    public static GatewayExposure Of(GatewayObject gateway, GatewayServices services, ClusterState state)
    {
        if (!services.Separate.Any(g => g.Uid == gateway.Uid)) return Shared(state.Demand.PortsOf(gateway), state);
        var name = GatewayServices.NameOf(gateway);
        return new(name, [.. AddressesOf(state.Services.Get(AddonNamespace, name))], port => services.TargetOf(gateway, port));
    }

    /// <summary>The add-on's addresses, except those of nodes at which a load balancer has one of the ports.</summary>
    public static GatewayExposure Shared(IReadOnlyList<GatewayPort> ports, ClusterState state)
    {
        var rivals = state.Services.List().Where(s => s is not { Namespace: AddonNamespace, Name: AddonName }
            && AddressesOf(s).Any(state.Addresses.Contains)
            && s.Spec?.Ports?.Any(p => p.Protocol != "SCTP" && ports.Contains(new(p.Port, p.Protocol == "UDP"))) == true).ToList();
        return new(AddonName, [.. state.Addresses.Except(rivals.SelectMany(AddressesOf))], port => port)
        {
            Conflict = rivals.Count == 0 ? null : new("AddressNotAssigned",
                $"Service {rivals.Min(s => s.Key)} has port {string.Join(" or ", ports.Select(p => p.Number))} of the nodes, "
                + "so the gateway cannot use it. Give each its own address with `mk init --load-balancer-pool RANGE`"),
        };
    }

    public static IEnumerable<string> AddressesOf(Service? service) =>
        (service?.Status?.LoadBalancer?.Ingress ?? []).Select(i => i.Ip ?? i.Hostname).OfType<string>();
}
