using System.Net;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>An entry of the connection tracking table.</summary>
/// <param name="PortPool">If the connection holds a source port of the node: the <c>conntrack</c> filter for the connections that compete
/// for that port. Null in TIME_WAIT, because a busy client has many such entries, and the kernel can reuse their ports.</param>
internal sealed record TrackedConnection(IPAddress Client, IPAddress Server, string? PortPool)
{
    /// <param name="line">From <c>conntrack -L</c>, which prints the original direction and then that of replies.</param>
    public static TrackedConnection? Parse(string line)
    {
        if (line.Split(" src=").Select(part => part.Split(' ', '=')).ToList() is not [var state, var original, var reply]) return null;
        var pool = reply is [var server, "dst", var node, "sport", var port, ..] && node != original[0] && !state.Contains("TIME_WAIT")
            ? $"-p {state[0]} --reply-src {server} --reply-port-src {port}"
            : null;
        return new TrackedConnection(IPAddress.Parse(original[0]), IPAddress.Parse(reply[0]), pool);
    }
}
