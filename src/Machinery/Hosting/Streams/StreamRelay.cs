using System.Net.Sockets;

namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>
/// Carries bytes between two connections, both ways and unread: what a proxy does once both sides have changed protocols.
/// </summary>
public static class StreamRelay
{
    private const int BufferSize = 16 * 1024;
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Runs until <paramref name="server"/> ends, or the client has ended and the server had a second to finish sending, or
    /// cancellation; none of these is an error. Neither stream is disposed.</summary>
    public static async Task JoinAsync(Stream client, Stream server, CancellationToken cancellationToken)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task up = CopyAsync(client, server, stop.Token);
        Task down = CopyAsync(server, client, stop.Token);
        if (await Task.WhenAny(up, down).ConfigureAwait(false) == up)
            await down.WaitAsync(CloseTimeout, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(up, down).ConfigureAwait(false);
    }

    private static async Task CopyAsync(Stream from, Stream to, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[BufferSize];
        try
        {
            while (await from.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is var read and > 0)
            {
                await to.WriteAsync(buffer.AsMemory(0, read), cancellationToken).ConfigureAwait(false);
                await to.FlushAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e)
            when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // One side has gone.
        }
    }
}
