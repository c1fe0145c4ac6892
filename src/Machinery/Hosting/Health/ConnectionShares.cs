using System.Net;
using Microsoft.AspNetCore.Connections;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Health;

/// <summary>Limits the connections of a port, and divides them among the addresses of clients. When there are no more, a client that has
/// fewer than others takes over one of theirs. So neither one client nor many together can keep another from connecting.</summary>
/// <param name="most">The number of connections. Each takes a file descriptor of the process.</param>
public sealed class ConnectionShares(int most)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, LinkedList<ConnectionContext>> _open = [];
    private readonly Limit? _limit;
    private int _count;

    public ConnectionShares(Limit limit)
        : this((int)limit.Max) => _limit = limit;

    /// <summary>Connection middleware that closes what exceeds the limit. It replaces that of Kestrel, which closes whatever comes last.
    /// </summary>
    public ConnectionDelegate Limit(ConnectionDelegate next) => async connection =>
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
        if (!TryOpen(address, connection, out var replaced)) return;
        try
        {
            replaced?.Abort(new ConnectionAbortedException("the client has more connections than others, which need some"));
            await next(connection);
        }
        finally
        {
            lock (_gate) Remove(address, connection);
        }
    };

    private bool TryOpen(IPAddress address, ConnectionContext connection, out ConnectionContext? replaced)
    {
        replaced = null;
        lock (_gate)
        {
            if (_count == most)
            {
                _limit?.Reached();
                var (richest, connections) = _open.MaxBy(o => o.Value.Count);
                if (connections.Count <= (_open.GetValueOrDefault(address)?.Count ?? 0)) return false;
                replaced = connections.Last!.Value; // the oldest are watches and sessions, whose end would cost their clients most
                Remove(richest, replaced);
            }

            if (!_open.TryGetValue(address, out var own)) _open[address] = own = [];
            own.AddLast(connection);
            _count++;
            return true;
        }
    }

    // Nothing happens if it was replaced.
    private void Remove(IPAddress address, ConnectionContext connection)
    {
        if (!_open.TryGetValue(address, out var connections) || !connections.Remove(connection)) return;
        _count--;
        if (connections.Count == 0) _open.Remove(address);
    }
}
