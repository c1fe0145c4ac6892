using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>A machine of the cluster, as its Node describes it.</summary>
/// <param name="Address">An IPv4 address.</param>
/// <param name="PodCidr">The IPv4 network of its pods; empty if it has none.</param>
public sealed record KnownMachine(string Name, string Address, bool IsControlPlane, string PodCidr = "")
{
    private const string ControlPlaneRole = WellKnownLabels.NodeRolePrefix + "control-plane";

    /// <summary>Null if the Node has no address at which another machine could reach it.</summary>
    public static KnownMachine? Of(Node node) => node.InternalIPs.Select(Reachable).FirstOrDefault(a => a is not null) is { } address
        ? new KnownMachine(node.Name, address, node.Labels.ContainsKey(ControlPlaneRole),
            IPNetwork.TryParse(node.Spec?.PodCIDR, out var pods) && IsV4(pods.BaseAddress) ? pods.ToString() : "")
        : null;

    /// <summary>A node reports its address itself. It ends up in firewall rules, so only its canonical form is kept.</summary>
    private static string? Reachable(string text) =>
        IPAddress.TryParse(text, out var address) && address.GetAddressBytes() is [not (0 or 127), _, _, _] ? address.ToString() : null;

    private static bool IsV4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;
}
