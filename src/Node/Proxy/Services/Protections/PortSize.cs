namespace MiniKube.Node.Proxy.Services.Protections;

/// <summary>What the rules of a Service port cost the kernel, counted in endpoints.</summary>
public static class PortSize
{
    /// <summary>With iptables, the rules for the addresses of all Services are in one chain, which is written as a whole.</summary>
    private const int OfAddress = 5;

    /// <summary>With iptables, the kernel searches the lists of clients of all such endpoints for each rule.</summary>
    private const int OfEndpointWithAffinity = 4;

    /// <param name="addresses">The cluster IP, the node port, and external and load balancer addresses.</param>
    public static long Of(long addresses, long sourceRanges, long endpoints, bool hasAffinity) =>
        (addresses * OfAddress) + sourceRanges + (endpoints * (hasAffinity ? OfEndpointWithAffinity : 1));

    public static long Of(ServicePortState? port) => port is null ? 0
        : Of(port.Entrances.Count(), port.SourceRanges.Count, port.Endpoints.Count, port.AffinitySeconds is not null);
}
