using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ApiServer.Tests.Backends;

public sealed class BackendConnectionTests
{
    [Fact]
    public async Task An_idle_connection_checks_whether_its_backend_is_still_there()
    {
        using var backend = new TcpListener(IPAddress.Loopback, 0);
        backend.Start();
        var endpoint = new DnsEndPoint("127.0.0.1", ((IPEndPoint)backend.LocalEndpoint).Port);

        await using var stream = (NetworkStream)(await RemoteAddress.ConnectAsync(endpoint, _ => true, default))!;

        Assert.Equal(1, stream.Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(30, stream.Socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
    }
}
