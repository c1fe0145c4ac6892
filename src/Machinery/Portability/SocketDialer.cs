using System.Net;
using System.Net.Sockets;

namespace MiniKube.Machinery.Portability;

/// <summary>Connects to a host that has several addresses, as Go's <c>net.Dialer</c> does. The platform tries them in turn, and waits
/// two minutes for one that stays silent.</summary>
public static class SocketDialer
{
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MinTimePerAddress = TimeSpan.FromSeconds(2);

    /// <summary>The head start of the preferred address family (RFC 6555).</summary>
    private static readonly TimeSpan FallbackDelay = TimeSpan.FromMilliseconds(300);

    /// <summary>Tries the addresses of each family in turn, and the two families at the same time.</summary>
    /// <param name="addresses">At least one. The family of the first is preferred.</param>
    /// <exception cref="SocketException">No address accepts the connection within 30 seconds.</exception>
    public static async Task<Socket> ConnectAsync(IReadOnlyList<IPAddress> addresses, int port, CancellationToken cancellationToken)
    {
        var preferred = addresses.Where(address => address.AddressFamily == addresses[0].AddressFamily).ToList();
        var fallbacks = addresses.Except(preferred).ToList();
        if (fallbacks.Count == 0) return await InTurnAsync(preferred, port, cancellationToken).ConfigureAwait(false);

        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var first = InTurnAsync(preferred, port, race.Token);
        await Task.WhenAny(first, Task.Delay(FallbackDelay, race.Token)).ConfigureAwait(false);
        if (first.IsCompletedSuccessfully) return await first.ConfigureAwait(false);

        var second = InTurnAsync(fallbacks, port, race.Token);
        var winner = await Task.WhenAny(first, second).ConfigureAwait(false);
        var other = winner == first ? second : first;
        if (winner.IsCompletedSuccessfully) await race.CancelAsync().ConfigureAwait(false);
        await ((Task)other).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!winner.IsCompletedSuccessfully) return await (second.IsCompletedSuccessfully ? second : first).ConfigureAwait(false);

        if (other.IsCompletedSuccessfully) (await other.ConfigureAwait(false)).Dispose();
        return await winner.ConfigureAwait(false);
    }

    /// <summary>Each address gets an equal share of the time that is left. The error is that of the first.</summary>
    private static async Task<Socket> InTurnAsync(List<IPAddress> addresses, int port, CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        SocketException? failure = null;
        for (var i = 0; i < addresses.Count; i++)
        {
            var left = DialTimeout - TimeProvider.System.GetElapsedTime(began);
            if (left <= TimeSpan.Zero) break;
            var share = left / (addresses.Count - i);
            try
            {
                var timeout = share > MinTimePerAddress ? share : MinTimePerAddress;
                return await ConnectAsync(new IPEndPoint(addresses[i], port), timeout, cancellationToken).ConfigureAwait(false);
            }
            catch (SocketException e)
            {
                failure ??= e;
            }
        }

        throw failure ?? new SocketException((int)SocketError.HostNotFound);
    }

    private static async Task<Socket> ConnectAsync(IPEndPoint endpoint, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint, limit.Token).ConfigureAwait(false);
            return socket;
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                throw new SocketException((int)SocketError.TimedOut);
            throw;
        }
    }
}
