using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Nodes share the machine's <c>/etc/resolv.conf</c>, but not its loopback device. Their queries to a server there are redirected
/// to the cluster's resolver. A file of their own would not last: a mount on it ends when the machine replaces its file.</summary>
internal static class NodeNameServers
{
    /// <summary>A script for <c>sh -e</c> in the network namespace of a node. The proxy's firewall keeps others from using
    /// <c>route_localnet</c>.</summary>
    public static string Script(ClusterPlan plan, NameServers servers) => $"""
        DEVICE={BridgeNetwork.NodeDevice} RESOLVER={plan.Network.ControlPlane} SERVERS='{string.Join(' ', servers.OnLoopback)}'
        {ShellScripts.Inline("node-name-servers.sh")}
        """;
}
