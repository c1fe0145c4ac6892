using System.Net;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>The connections to one port of a server, which compete for the node's source ports.</summary>
internal sealed record PortPool(string Protocol, string Server, string Port);

/// <summary>An entry of the connection tracking table.</summary>
/// <param name="PortPool">Set if the connection holds a source port of the node. Null in TIME_WAIT, because a busy client has many such
/// entries, and the kernel can reuse their ports.</param>
internal sealed record TrackedConnection(IPAddress Client, IPAddress Server, PortPool? PortPool)
{
    /// <param name="line">From <c>conntrack -L</c>, which prints the original direction and then that of replies.</param>
    public static TrackedConnection? Parse(string line)
    {
        if (line.Split(" src=").Select(part => part.Split(' ', '=')).ToList() is not [var state, var original, var reply]) return null;
        // If conntrack is killed, its last line can end within an address.
        if (reply is not [_, "dst", ..]) return null;
        var pool = reply is [var server, "dst", var node, "sport", var port, ..] && node != original[0] && !state.Contains("TIME_WAIT")
            ? new PortPool(state[0], server, port)
            : null;
        return new TrackedConnection(IPAddress.Parse(original[0]), IPAddress.Parse(reply[0]), pool);
    }
}
