using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Decides which queries are dropped when the receive buffer of a socket is more than half full: those of the clients that take
/// more than their share of the server's time. Otherwise the kernel would soon drop those of all clients alike. Not thread-safe.</summary>
public sealed class BusiestClients(Socket socket, TimeProvider time)
{
    /// <summary>A client with so few queries a second is always served, even if the process paused during one of them.</summary>
    private const int FewQueries = 50;

    /// <summary>Half of each second is divided among the clients, but among at least this many.</summary>
    private const int FewestShares = 25;

    /// <summary>SOL_SOCKET and SO_MEMINFO of Linux.</summary>
    private const int SocketLevel = 1, MemoryInfo = 55;

    private Dictionary<IPAddress, (int Queries, TimeSpan Time)> _now = [];
    private Dictionary<IPAddress, (int Queries, TimeSpan Time)> _before = [];
    private long _since = time.GetTimestamp();

    /// <summary>To be called after every query, also a dropped one.</summary>
    public void Charge(IPAddress client, TimeSpan spent)
    {
        if (time.GetElapsedTime(_since) >= TimeSpan.FromSeconds(1)) (_before, _now, _since) = (_now, [], time.GetTimestamp());
        ref var used = ref CollectionsMarshal.GetValueRefOrAddDefault(_now, client, out _);
        used = (used.Queries + 1, used.Time + spent);
    }

    public bool ShouldDrop(IPAddress client) => (IsBusy(_now, client) || IsBusy(_before, client)) && IsHalfFull();

    private static bool IsBusy(Dictionary<IPAddress, (int Queries, TimeSpan Time)> second, IPAddress client) =>
        second.GetValueOrDefault(client) is { Queries: > FewQueries } used
        && used.Time.TotalSeconds > 0.5 / Math.Max(FewestShares, second.Count);

    private bool IsHalfFull()
    {
        Span<uint> usedAndSize = stackalloc uint[2];
        socket.GetRawSocketOption(SocketLevel, MemoryInfo, MemoryMarshal.AsBytes(usedAndSize));
        return usedAndSize[0] > usedAndSize[1] / 2;
    }
}
