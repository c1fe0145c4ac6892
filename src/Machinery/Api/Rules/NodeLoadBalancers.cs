using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What the cloud controller manager and the machines' agents agree on, for load balancers with the nodes' addresses.</summary>
public static class NodeLoadBalancers
{
    /// <summary>An annotation of a Node: the ports that programs of its machine listen on, such as <c>22/TCP,53/UDP</c>. Load balancers
    /// do not get the addresses of a node without it.</summary>
    public const string ListenersKey = "mk.dev/listening-ports";

    /// <summary>A condition of a Service, which is false while it waits for an address.</summary>
    public const string ConditionType = "LoadBalancerReady";

    /// <summary>The reason of that condition while the Service has the addresses of nodes.</summary>
    public const string Reason = "NodeAddresses";

    public static string PortName(int port, string? protocol) => $"{port}/{protocol ?? "TCP"}";

    /// <summary>Another controller may have replaced the addresses and left the condition, so they must also list their ports.</summary>
    public static bool HasNodeAddresses(Service service) => service.Status?.LoadBalancer?.Ingress is [{ Ports.Count: > 0 }, ..]
        && service.Status.Conditions?.Any(c => c is { Type: ConditionType, Reason: Reason }) == true;
}
