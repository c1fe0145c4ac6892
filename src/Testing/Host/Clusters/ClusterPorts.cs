using System.Net.Sockets;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>The ports of a cluster on loopback.</summary>
internal sealed record ClusterPorts(int Api, int Store, int StorePeer)
{
    public string Server => $"https://127.0.0.1:{Api}";

    /// <summary>Ports that are free now. Another program can take one before it is used, so a start that fails for this is repeated.
    /// </summary>
    public static ClusterPorts Free()
    {
        var free = LoopbackPorts.Free(3);
        return new(free[0], free[1], free[2]);
    }

    /// <summary>Whether a component has failed because its port is taken.</summary>
    public static bool IsInUse(Exception? error) => error is not null
        && (error is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } || IsInUse(error.InnerException));
}
