using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Machinery.Controllers.Gateways.GatewayDemand;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;

/// <summary>The Services that the add-on should have; see <see cref="GatewayServices"/>. Pure.</summary>
internal static class GatewayServicePlan
{
    /// <summary>The target ports of separate Gateways lie between the add-on's own ports and those of outgoing connections.</summary>
    private const int FirstTargetPort = 20000, MaxTargetPorts = 12000;

    public static List<Service> For(PodTemplate template, GatewayDemand demand, ILister<Service> services)
    {
        var known = services.Get(AddonNamespace, AddonName);
        if (GatewayAddonPlan.UsesHostPorts(template) || (known is not null && !GatewayAddonPlan.IsOurs(known)))
            return demand.IsEmpty ? [] : [GatewayAddonPlan.Service(template, AddonName, Unchanged(demand.Ports))];

        // A load balancer stays without demand, because DNS records point at its address.
        if (demand.IsEmpty && known is null) return [];
        var sharedBy = SharedBy(known, demand, services);
        var layout = new GatewayServices(demand, services, sharedBy);
        var shared = GatewayAddonPlan.Service(template, AddonName, Unchanged(layout.SharedPorts));
        var annotations = new Dictionary<string, string>(shared.Annotations) { [GatewayServices.SharedByKey] = string.Join(',', sharedBy) };

        // The shared Service gets its address first, because it can serve everything if that is the last one.
        return
        [
            shared with { Metadata = shared.Metadata! with { Annotations = annotations } },
            .. Separate(template, demand, layout, services).Where(s => HasAddress(known) || services.Get(s.Key) is not null),
        ];
    }

    /// <summary>The Gateways whose own load balancer got no address, and that can use the shared one instead.</summary>
    public static IEnumerable<GatewayObject> WithoutAddress(GatewayDemand demand, ILister<Service> services) =>
        from gateway in HasAddress(services.Get(AddonNamespace, AddonName)) ? demand.Gateways : []
        where GatewayServices.RequestedAddressesOf(gateway).Count == 0
        let own = services.Get(AddonNamespace, GatewayServices.NameOf(gateway))
        where own is { IsBeingDeleted: false } && !HasAddress(own)
            && own.Status?.Conditions?.Any(c => c is { Type: NodeLoadBalancers.ConditionType, Status: "False" }) == true
        select gateway;

    /// <summary>A load balancer without the annotation is from a release in which all Gateways shared it. They keep its address.</summary>
    private static IReadOnlyList<string> SharedBy(Service? known, GatewayDemand demand, ILister<Service> services)
    {
        if (known?.Spec?.Type != "LoadBalancer") return [];
        var before = GatewayServices.SharedBy(known) ?? [.. demand.Gateways.Where(g => g.Status?.Addresses.Count > 0).Select(g => g.Uid)];
        var added = WithoutAddress(demand, services).Select(g => g.Uid).Except(before).ToList();
        return added.Count == 0 ? before : [.. before.Intersect(demand.Gateways.Select(g => g.Uid)), .. added];
    }

    private static IEnumerable<Service> Separate(PodTemplate template, GatewayDemand demand, GatewayServices layout,
        ILister<Service> services)
    {
        var taken = services.InNamespace(AddonNamespace).Where(GatewayAddonPlan.IsOurs).SelectMany(s => s.Spec?.Ports ?? [])
            .Select(p => p.TargetPort?.Int ?? 0).Concat(layout.SharedPorts.Select(port => port.Number));
        using var free = Enumerable.Range(FirstTargetPort, MaxTargetPorts).Except(taken).GetEnumerator();
        foreach (var gateway in layout.Separate)
        {
            List<(GatewayPort, int)> ports = [];
            foreach (var number in demand.PortsOf(gateway).GroupBy(port => port.Number))
            {
                var target = layout.TargetOf(gateway, number.Key) ?? (free.MoveNext() ? free.Current : null);
                if (target is not null) ports.AddRange(number.Select(port => (port, target.Value)));
            }

            // A Gateway keeps its address while none of its listeners is valid.
            var name = GatewayServices.NameOf(gateway);
            var address = GatewayServices.RequestedAddressesOf(gateway) is [var first, ..] ? first : null;
            if (ports.Count > 0) yield return GatewayAddonPlan.Service(template, name, ports, address);
            else if (services.Get(AddonNamespace, name) is { } known) yield return known;
        }
    }

    private static IEnumerable<(GatewayPort, int)> Unchanged(IEnumerable<GatewayPort> ports) => ports.Select(port => (port, port.Number));

    private static bool HasAddress(Service? service) => service?.Status?.LoadBalancer?.Ingress is { Count: > 0 };
}
