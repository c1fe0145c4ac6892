using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Dns.Protections;

/// <summary>When a socket's receive buffer is more than half full, drops queries from clients that use more than their share of the
/// server's time. Otherwise the kernel would soon drop queries from all clients. Not thread-safe.</summary>
public sealed class BusiestClients(Socket socket, TimeProvider time)
{
    /// <summary>Up to this rate per second, a client must exceed its share in two seconds in a row, because a pause of the process can make
    /// one query look expensive.</summary>
    private const int FewQueries = 50;

    /// <summary>A client's share of each second is 500 ms divided by the number of clients, or by this value if it is larger.</summary>
    private const int FewestShares = 25;

    /// <summary>SOL_SOCKET and SO_MEMINFO of Linux.</summary>
    private const int SocketLevel = 1, MemoryInfo = 55;

    private static readonly Limit TimeShare = new("dns-time-per-client", 20, "milliseconds")
    {
        IsForTenants = true,
        Amount = "20 ms per second, or less with more than 25 clients",
        Rule = "The time of the DNS server that one client uses while its receive buffer is more than half full. Further UDP queries "
            + "of that client are dropped. A flood from many nodes or namespaces can still make the server drop the queries of "
            + "others.",
        InKubernetes = "The kernel drops the queries of all clients.",
    };

    private Dictionary<IPAddress, (int Queries, TimeSpan Time)> _now = [];
    private Dictionary<IPAddress, (int Queries, TimeSpan Time)> _before = [];
    private long _since = time.GetTimestamp();

    /// <summary>Call this after every query, including dropped ones.</summary>
    public void Charge(IPAddress client, TimeSpan spent)
    {
        if (time.GetElapsedTime(_since) >= TimeSpan.FromSeconds(1)) (_before, _now, _since) = (_now, [], time.GetTimestamp());
        ref var used = ref CollectionsMarshal.GetValueRefOrAddDefault(_now, client, out _);
        used = (used.Queries + 1, used.Time + spent);
    }

    public bool ShouldDrop(IPAddress client)
    {
        var (now, before) = (ExcessiveQueries(_now, client), ExcessiveQueries(_before, client));
        var drops = (Math.Max(now, before) > FewQueries || Math.Min(now, before) > 0) && IsHalfFull();
        if (drops) TimeShare.Reached();
        return drops;
    }

    /// <summary>The number of a client's queries in a second if they took more than its share of time, otherwise 0.</summary>
    private static int ExcessiveQueries(Dictionary<IPAddress, (int Queries, TimeSpan Time)> second, IPAddress client) =>
        second.TryGetValue(client, out var used) && used.Time.TotalSeconds > 0.5 / Math.Max(FewestShares, second.Count) ? used.Queries : 0;

    private bool IsHalfFull()
    {
        Span<uint> usedAndSize = stackalloc uint[2];
        socket.GetRawSocketOption(SocketLevel, MemoryInfo, MemoryMarshal.AsBytes(usedAndSize));
        return usedAndSize[0] > usedAndSize[1] / 2;
    }
}
