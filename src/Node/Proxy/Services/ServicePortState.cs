namespace MiniKube.Node.Proxy.Services;

/// <summary>Everything the rules of one Service port depend on. Addresses are of one family; lists are sorted.</summary>
public sealed record ServicePortState
{
    public required ServicePortName Name { get; init; }

    public required string ClusterIP { get; init; }

    public required int Port { get; init; }

    /// <summary>0 where the port has none.</summary>
    public int NodePort { get; init; }

    public IReadOnlyList<string> ExternalIPs { get; init; } = [];

    public IReadOnlyList<string> LoadBalancerIPs { get; init; } = [];

    /// <summary>Sources allowed to use the load-balancer addresses; empty allows all.</summary>
    public IReadOnlyList<string> SourceRanges { get; init; } = [];

    /// <summary>How long a client keeps its endpoint; null without session affinity.</summary>
    public int? AffinitySeconds { get; init; }

    public bool InternalLocal { get; init; }

    public bool ExternalLocal { get; init; }

    /// <summary>The port on which this node answers load balancers' health checks; 0 for none.</summary>
    public int HealthCheckNodePort { get; init; }

    public IReadOnlyList<EndpointInfo> Endpoints { get; init; } = [];

    public bool IsExternallyAccessible => NodePort > 0 || ExternalIPs.Count > 0 || LoadBalancerIPs.Count > 0;

    /// <summary>Whether some of its traffic may go to the endpoints of all nodes.</summary>
    public bool UsesClusterEndpoints => !InternalLocal || IsExternallyAccessible;

    /// <summary>Whether some of its traffic must stay on this node.</summary>
    public bool UsesLocalEndpoints => InternalLocal || (ExternalLocal && IsExternallyAccessible);

    public string Protocol => Name.Protocol;

    /// <summary>Where the port takes connections. The address of a node port is empty.</summary>
    public IEnumerable<(string Address, string Protocol, int Port)> Entrances
    {
        get
        {
            yield return (ClusterIP, Protocol, Port);
            foreach (var ip in ExternalIPs.Concat(LoadBalancerIPs)) yield return (ip, Protocol, Port);
            if (NodePort > 0) yield return ("", Protocol, NodePort);
            if (HealthCheckNodePort > 0) yield return ("", "tcp", HealthCheckNodePort);
        }
    }

    /// <summary>Equality that compares the items of the lists.</summary>
    public bool HasSameRules(ServicePortState? other) => ReferenceEquals(this, other)
        || (other is not null && Endpoints.SequenceEqual(other.Endpoints) && ExternalIPs.SequenceEqual(other.ExternalIPs)
            && LoadBalancerIPs.SequenceEqual(other.LoadBalancerIPs) && SourceRanges.SequenceEqual(other.SourceRanges)
            && this == other with
            {
                Endpoints = Endpoints,
                ExternalIPs = ExternalIPs,
                LoadBalancerIPs = LoadBalancerIPs,
                SourceRanges = SourceRanges,
            });
}
