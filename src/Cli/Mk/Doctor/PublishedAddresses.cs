using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>An address at which the cluster tells its clients to connect.</summary>
/// <param name="Owner">What publishes it, such as <c>the Ingress shop/web</c>.</param>
internal sealed record PublishedAddress(string Owner, string Host, int Port, bool IsTcp = true)
{
    /// <summary>The load balancer that has the address; null if none does.</summary>
    public Service? Service { get; init; }

    /// <summary>The pod whose host port it is; null if there is none.</summary>
    public Pod? Pod { get; init; }

    /// <summary>Whether a part of MiniKube publishes it. Another controller may publish an address and serve other ports there.</summary>
    public bool IsOurs { get; init; }

    /// <summary>Null if it cannot be tried: it is not TCP, has a host name, or nothing in the cluster is known to serve it.</summary>
    public Trial? Trial => IsTcp && EndpointRules.Address(Host) is null && (IsOurs || Service is not null || Pod is not null)
        ? new Trial(TrialKind.Connect, Host, Port)
        : null;

    public override string ToString() => (Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}") + (IsTcp ? "" : " (not TCP)");
}

/// <summary>Collects the addresses in the statuses of Ingresses, Gateways and load balancers, and that of the API.</summary>
internal static class PublishedAddresses
{
    /// <summary>Each address once, with the first object that publishes it.</summary>
    public static List<PublishedAddress> Of(Facts facts)
    {
        if (facts.Objects is not { } api) return [];
        var balancers = OfLoadBalancers(api).ToList();
        PublishedAddress[] ofApi = facts.Kind.SharedApiAddress(facts.Spec) is { } shared
            ? [new("the API", shared, ClusterNetwork.LoadBalancerPort) { IsOurs = true }]
            : [];
        return
        [
            .. ofApi,
            .. OfIngresses(api).Concat(api.GatewayAddresses ?? []).Concat(balancers).DistinctBy(a => a.ToString()).Select(a => a with
            {
                Service = balancers.Find(b => (b.Host, b.Port, b.IsTcp) == (a.Host, a.Port, a.IsTcp))?.Service,
                Pod = api.Pods.FirstOrDefault(p => p.IsActive && p.Status?.HostIP == a.Host && Backends.HostPorts(p).Contains(a.Port)),
            }),
        ];
    }

    /// <param name="list">A GatewayList in JSON.</param>
    /// <exception cref="JsonException">It is something else.</exception>
    public static List<PublishedAddress> OfGateways(byte[] list) =>
    [
        .. from gateway in JsonSerializer.Deserialize(list, GatewayJson.Default.GatewayList)?.Items ?? []
           from address in gateway.Status?.Addresses ?? []
           from listener in gateway.Spec?.Listeners ?? []
           select new PublishedAddress($"the Gateway {gateway.Metadata.Namespace}/{gateway.Metadata.Name}", address.Value ?? "",
               listener.Port, listener.Protocol != "UDP"),
    ];

    /// <summary>The gateway keeps its load balancer while it has nothing to serve, and therefore no pods.</summary>
    public static bool IsOfIdleGateway(Service service, ApiFacts api) =>
        service.Namespace == AddonPods.Namespace && service.Name == AddonPods.Gateway.Name
        && !api.Pods.Any(pod => pod.IsActive && AddonPods.Gateway.Includes(pod));

    private static IEnumerable<PublishedAddress> OfLoadBalancers(ApiFacts api) =>
        from service in api.Services
        where service.Spec?.Type == "LoadBalancer" && !service.IsBeingDeleted && !IsOfIdleGateway(service, api)
        from address in service.Status?.LoadBalancer?.Ingress ?? []
        from port in service.Spec!.Ports ?? []
        let isTcp = port.Protocol is null or "TCP"
        select new PublishedAddress($"the Service {service.Key}", address.Ip ?? address.Hostname ?? "", port.Port, isTcp)
        {
            Service = service,
        };

    private static IEnumerable<PublishedAddress> OfIngresses(ApiFacts api)
    {
        var ours = IngressAccessControl.OfGateway(api.IngressClasses, api.Ingresses).Select(i => i.Key).ToHashSet();
        return from ingress in api.Ingresses
               from address in ingress.Status?.LoadBalancer?.Ingress ?? []
               where address is not { Ip: null, Hostname: null } // an entry can have only errors
               from port in ingress.Spec?.Tls?.Count > 0 ? (int[])[80, 443] : [80]
               select new PublishedAddress($"the Ingress {ingress.Key}", address.Ip ?? address.Hostname ?? "", port)
               {
                   IsOurs = ours.Contains(ingress.Key),
               };
    }

    internal sealed record GatewayList(Gateway[]? Items);

    internal sealed record Gateway(GatewayName Metadata, GatewaySpec? Spec, GatewayStatus? Status);

    internal sealed record GatewayName(string Namespace, string Name);

    internal sealed record GatewaySpec(Listener[]? Listeners);

    internal sealed record Listener(int Port, string? Protocol);

    internal sealed record GatewayStatus(GatewayAddress[]? Addresses);

    internal sealed record GatewayAddress(string? Value);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(PublishedAddresses.GatewayList))]
internal sealed partial class GatewayJson : JsonSerializerContext;
