namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>A port on which clients reach the add-on.</summary>
public readonly record struct GatewayPort(int Number, bool IsUdp = false)
{
    private const int DnsPort = 53, TunnelPort = 8472;

    public static IReadOnlyList<GatewayPort> OfIngresses { get; } = [new(GatewayDemand.HttpPort), new(GatewayDemand.HttpsPort)];

    /// <summary>As a Service names it.</summary>
    public string Protocol => IsUdp ? "UDP" : "TCP";

    /// <summary>Whether the nodes need the port. As a host port, it would cut off every machine.</summary>
    public bool IsReserved => IsUdp ? Number is DnsPort or TunnelPort : GatewayDemand.IsReserved(Number);

    public static GatewayPort Of(Listener listener) => new(listener.Port, listener.Protocol == "UDP");

    public static IReadOnlyList<GatewayPort> Sorted(IEnumerable<GatewayPort> ports) =>
        [.. ports.Distinct().OrderBy(port => (port.Number, port.IsUdp))];
}
