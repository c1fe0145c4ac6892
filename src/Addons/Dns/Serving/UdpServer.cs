using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Logging;
using MiniKube.Addons.Dns.Protections;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>Serves DNS over UDP. Names of the cluster are answered one after another, which takes microseconds; forwarded queries do not
/// block the others, and the forwarder limits their number.</summary>
public sealed class UdpServer(QueryHandler handler, TimeProvider time, ILogger log) : IDisposable
{
    private const int LargestQuery = 4096;
    private const int ReceiveBuffer = 1 << 20;
    private static readonly IPEndPoint AnyClient = new(IPAddress.Any, 0);
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    /// <returns>The address with the real port.</returns>
    /// <exception cref="SocketException">The port is taken.</exception>
    public IPEndPoint Bind(IPEndPoint address)
    {
        _socket.ReceiveBufferSize = ReceiveBuffer;
        _socket.Bind(address);
        return (IPEndPoint)_socket.LocalEndPoint!;
    }

    /// <summary>Runs until cancelled, and then closes the socket. It has a thread of its own, because an asynchronous socket wakes three
    /// threads for each query.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.Factory.StartNew(() => Run(cancellationToken), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public void Dispose() => _socket.Dispose();

    private void Run(CancellationToken cancellationToken)
    {
        using var closing = cancellationToken.Register(_socket.Dispose);
        var buffer = new byte[LargestQuery];
        var client = new SocketAddress(AddressFamily.InterNetwork);
        var busiest = handler.MultiTenant ? new BusiestClients(_socket, time) : null;
        try
        {
            while (true)
            {
                var length = _socket.ReceiveFrom(buffer, SocketFlags.None, client);
                var from = (IPEndPoint)AnyClient.Create(client);
                var started = time.GetTimestamp();
                // Nothing can be sent to port 0, and each attempt would be logged.
                if (from.Port != 0 && busiest?.ShouldDrop(from.Address) != true
                    && !RespondAsync(buffer.AsSpan(0, length).ToArray(), client, from.Address, cancellationToken).IsCompleted)
                    client = new SocketAddress(AddressFamily.InterNetwork);
                busiest?.Charge(from.Address, time.GetElapsedTime(started));
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException && cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    /// <summary>Never fails, so nobody has to wait for it.</summary>
    private async Task RespondAsync(byte[] packet, SocketAddress client, IPAddress address, CancellationToken cancellationToken)
    {
        try
        {
            if (await handler.AnswerAsync(packet, address, isUdp: true, cancellationToken) is { } response)
                _socket.SendTo(response, SocketFlags.None, client);
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            // The process ends.
        }
        catch (Exception e)
        {
            log.QueryFailed(e);
        }
    }
}
