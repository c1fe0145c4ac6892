using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Decides which queries are dropped when the receive buffer of a socket is more than half full: those of the clients that send
/// very many. Otherwise the kernel would soon drop the queries of all clients alike. Not thread-safe.</summary>
public sealed class BusiestClients(Socket socket, TimeProvider time)
{
    private const int QueriesPerSecond = 1000;

    /// <summary>SOL_SOCKET and SO_MEMINFO of Linux.</summary>
    private const int SocketLevel = 1, MemoryInfo = 55;

    private Dictionary<IPAddress, int> _now = [];
    private Dictionary<IPAddress, int> _before = [];
    private long _since = time.GetTimestamp();

    /// <summary>To be called for every query.</summary>
    public bool ShouldDrop(IPAddress client)
    {
        if (time.GetElapsedTime(_since) >= TimeSpan.FromSeconds(1)) (_before, _now, _since) = (_now, [], time.GetTimestamp());
        var count = ++CollectionsMarshal.GetValueRefOrAddDefault(_now, client, out _);
        return Math.Max(count, _before.GetValueOrDefault(client)) > QueriesPerSecond && IsHalfFull();
    }

    private bool IsHalfFull()
    {
        Span<uint> usedAndSize = stackalloc uint[2];
        socket.GetRawSocketOption(SocketLevel, MemoryInfo, MemoryMarshal.AsBytes(usedAndSize));
        return usedAndSize[0] > usedAndSize[1] / 2;
    }
}
