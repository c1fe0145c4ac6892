using System.Text.Json.Nodes;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>What a load balancer is told that asks whether to send this node traffic for a Service.</summary>
/// <param name="Count">The ready endpoints on this node.</param>
public sealed record LocalEndpoints(string Namespace, string Service, int Count)
{
    /// <summary>False if the rules of the node, and with them the count, may be out of date.</summary>
    public bool IsProxyHealthy { get; init; } = true;

    public bool IsHealthy => Count > 0 && IsProxyHealthy;

    /// <summary>The answers by health check node port.</summary>
    public static IReadOnlyDictionary<int, LocalEndpoints> Of(IEnumerable<ServicePortState> ports) => ports
        .Where(p => p.HealthCheckNodePort > 0)
        .DistinctBy(p => p.Name) // a pod with an address in each family counts once
        .GroupBy(p => p.HealthCheckNodePort)
        .ToDictionary(g => g.Key, g => new LocalEndpoints(g.First().Name.Namespace, g.First().Name.Name,
            g.SelectMany(p => p.Endpoints).Where(e => e.IsLocal && e.Ready).Select(e => e.Ip).Distinct(StringComparer.Ordinal).Count()));

    public string ToJson() => new JsonObject
    {
        ["service"] = new JsonObject { ["namespace"] = Namespace, ["name"] = Service },
        ["localEndpoints"] = Count,
        ["serviceProxyHealthy"] = IsProxyHealthy,
    }.ToJsonString();
}
