using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

public sealed class ConnectionResetTests
{
    [Fact]
    public async Task A_reset_right_after_connecting_is_retried_and_then_reported_as_a_connection_error()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var connections = 0;
        await using var client = KubeClient.FromConfig(new ClientConfig
        {
            Server = new Uri($"http://{listener.LocalEndpoint}"),
            AdaptConnections = _ => new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAndResetAsync },
        });
        var error = await Assert.ThrowsAsync<HttpRequestException>(() => client.Resource<Node>().GetAsync(null, "node-1", default));
        Assert.Equal((HttpRequestError.ConnectionError, 8), (error.HttpRequestError, connections));

        async ValueTask<Stream> ConnectAndResetAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
        {
            connections++;
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
            var stream = new NetworkStream(socket, ownsSocket: true);
            (await listener.AcceptSocketAsync(cancellationToken)).Close(timeout: 0);
            socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            return stream;
        }
    }
}
