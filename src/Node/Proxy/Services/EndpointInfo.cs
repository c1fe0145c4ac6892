using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Node.Proxy.Services;

/// <summary>One address behind a Service port, as its EndpointSlices report it.</summary>
public sealed record EndpointInfo(string Ip, int Port, bool IsLocal, bool Ready, bool Serving, bool Terminating)
{
    public string? NodeName { get; init; }

    /// <summary>Whether the endpoint prefers clients on this node. Null if it has no such preference.</summary>
    public bool? ForNode { get; init; }

    /// <summary>Whether the endpoint prefers clients in this node's zone. Null if it has no such preference.</summary>
    public bool? ForZone { get; init; }

    public string Address { get; } = IpFamily.WithPort(Ip, Port);

    /// <summary>Takes traffic only where nothing is ready: it shuts down, but still answers.</summary>
    public bool IsServingTerminating => Serving && Terminating;
}
