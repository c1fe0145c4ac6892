using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Who connects to a port of a machine.</summary>
public enum PortClients
{
    /// <summary>The machines of the control plane.</summary>
    ControlPlane,

    /// <summary>All machines of the cluster.</summary>
    Machines,

    /// <summary>The machines, and the users of the cluster or of its Services.</summary>
    Users,
}

/// <summary>A port or a range of ports that other hosts connect to.</summary>
/// <param name="Protocol"><c>tcp</c> or <c>udp</c>.</param>
/// <param name="Purpose">For messages: <c>the API server</c>.</param>
public sealed record MachinePort(string Protocol, int First, string Purpose, PortClients Clients)
{
    public int Last { get; init; } = First;

    public bool IsControlPlaneOnly { get; init; }

    /// <summary>Whether the cluster listens on it, so that it must be free. Packets for the other ports are forwarded to pods.</summary>
    public bool IsListener { get; init; } = true;

    /// <summary>Such as <c>6443/tcp</c> or <c>30000-32767/tcp</c>.</summary>
    public override string ToString() => First == Last ? $"{First}/{Protocol}" : $"{First}-{Last}/{Protocol}";
}

/// <summary>The ports of a machine of <c>mk init</c> that other hosts connect to. docs/operate/machine-network.md has the same
/// table.</summary>
public static class MachinePorts
{
    public const int ApiServer = ClusterNetwork.LoadBalancerPort;
    public const int StoreClient = ControlPlaneAddresses.StoreClientPort;
    public const int StorePeer = ControlPlaneAddresses.StorePeerPort;
    public const int Kubelet = 10250;
    public const int Agent = MachineSpec.AgentPort;
    public const int Vxlan = 8472;

    public static IReadOnlyList<MachinePort> All { get; } =
    [
        new("tcp", ApiServer, "the API server", PortClients.Users) { IsControlPlaneOnly = true },
        new("tcp", StoreClient, "the store's clients", PortClients.ControlPlane) { IsControlPlaneOnly = true },
        new("tcp", StorePeer, "the store's members", PortClients.ControlPlane) { IsControlPlaneOnly = true },
        new("tcp", Kubelet, "the kubelet", PortClients.Machines),
        new("tcp", Agent, "the agent", PortClients.Machines),
        new("udp", Vxlan, "the pod network", PortClients.Machines),
        new("tcp", 30000, "node ports", PortClients.Users) { Last = 32767, IsListener = false },
        new("udp", 30000, "node ports", PortClients.Users) { Last = 32767, IsListener = false },
        new("tcp", 80, "Ingress and Gateway API", PortClients.Users) { IsListener = false },
        new("tcp", 443, "Ingress and Gateway API", PortClients.Users) { IsListener = false },
    ];

    /// <param name="hasTunnel">False with <c>--pod-network=none</c>.</param>
    public static IEnumerable<MachinePort> Of(bool isControlPlane, bool hasTunnel) =>
        All.Where(port => (isControlPlane || !port.IsControlPlaneOnly) && (hasTunnel || port.First != Vxlan));

    /// <summary>The end of an error about a port of another machine that cannot be reached. It covers all that the
    /// machines need of each other, so that the next attempt does not fail at the next port.</summary>
    public static string HowToOpen(int tcpPort)
    {
        var ports = string.Join(',', All.Where(p => p is { Protocol: "tcp", IsListener: true }).Select(p => p.First).Union([tcpPort]));
        return "If that machine has a firewall, run this there, with the network or each address of the cluster's machines for MACHINES: "
            + $"`sudo ufw allow proto tcp from MACHINES to any port {ports}`, or "
            + "`sudo firewall-cmd --permanent --zone=trusted --add-source=MACHINES && sudo firewall-cmd --reload`.";
    }
}
