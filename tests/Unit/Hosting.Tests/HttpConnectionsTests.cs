using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Hosting.Tests;

public sealed class HttpConnectionsTests
{
    [Fact]
    public async Task A_reset_right_after_connecting_is_an_HttpRequestException()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var http = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (context, cancellationToken) =>
            {
                var stream = (NetworkStream)await HttpConnections.ConnectAsync(context, cancellationToken);
                (await listener.AcceptSocketAsync(cancellationToken)).Close(timeout: 0);
                stream.Socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
                return stream;
            },
        });
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri($"http://{listener.LocalEndpoint}")));
    }
}
