using System.Net;
using System.Net.Sockets;

namespace MiniKube.Testing.Host.Standalone;

/// <summary>Forwards a fixed port on all addresses to the API server, which listens on a free port of 127.0.0.1. Only such a port can be
/// mapped out of a container. TLS passes through, so the API server authenticates every client as usual.</summary>
internal sealed class PublishedPort(int port, int apiPort, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly TcpListener _listener = TcpListener.Create(port);

    /// <summary>Listens before it returns. The task ends only when it is cancelled.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public Task Start(CancellationToken cancellationToken)
    {
        _listener.Start();
        return AcceptAsync(cancellationToken);
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                _ = ForwardAsync(await _listener.AcceptSocketAsync(cancellationToken), cancellationToken);
            }
            catch (SocketException)
            {
                // The client has given up, or the process has no free file descriptor at the moment.
                await Task.Delay(AcceptPause, time, cancellationToken);
            }
        }
    }

    private async Task ForwardAsync(Socket accepted, CancellationToken cancellationToken)
    {
        using var client = accepted;
        try
        {
            using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            client.NoDelay = true;
            await server.ConnectAsync(IPAddress.Loopback, apiPort, cancellationToken);
            await Task.WhenAll(CopyAsync(client, server, cancellationToken), CopyAsync(server, client, cancellationToken));
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            // The client sees a closed connection.
        }
    }

    /// <summary>An orderly end is passed on. After an error, both sockets are closed, which also ends the other direction.</summary>
    private static async Task CopyAsync(Socket source, Socket target, CancellationToken cancellationToken)
    {
        try
        {
            await using var input = new NetworkStream(source);
            await using var output = new NetworkStream(target);
            await input.CopyToAsync(output, cancellationToken);
            target.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            source.Close();
            target.Close();
        }
    }

    private static bool IsEndOfConnection(Exception e) =>
        e is SocketException or IOException or ObjectDisposedException or OperationCanceledException;
}
