using System.Net.Sockets;

namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>How HTTP clients connect, so that every failure to connect is an <see cref="HttpRequestException"/>.</summary>
public static class HttpConnections
{
    /// <summary>For <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken).ConfigureAwait(false);
            // This throws if the server has already reset the connection. The handler wraps errors of the callback, but not those of its
            // own read of this property, which now gets the cached value.
            _ = socket.RemoteEndPoint;
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
