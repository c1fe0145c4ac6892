using System.Net;
using System.Runtime.InteropServices;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Decides which queries are dropped when the server cannot keep up: those of the clients that send very many. Otherwise the
/// kernel would drop the queries of all clients alike. Not thread-safe.</summary>
public sealed class BusiestClients(TimeProvider time)
{
    private const int QueriesPerSecond = 1000;

    /// <summary>The server is behind if it has found this many queries in a row without waiting.</summary>
    private const int Backlog = 32;

    private Dictionary<IPAddress, int> _now = [];
    private Dictionary<IPAddress, int> _before = [];
    private long _since = time.GetTimestamp();
    private long _inARow;

    /// <summary>To be called for every query.</summary>
    /// <param name="wasWaiting">The query had arrived before the server asked for it.</param>
    public bool ShouldDrop(IPAddress client, bool wasWaiting)
    {
        if (time.GetElapsedTime(_since) >= TimeSpan.FromSeconds(1)) (_before, _now, _since) = (_now, [], time.GetTimestamp());
        var count = ++CollectionsMarshal.GetValueRefOrAddDefault(_now, client, out _);
        _inARow = wasWaiting ? _inARow + 1 : 0;
        return _inARow > Backlog && Math.Max(count, _before.GetValueOrDefault(client)) > QueriesPerSecond;
    }
}
