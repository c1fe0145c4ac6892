using MiniKube.ControlPlane.ApiServer.Backends.Protections;

namespace MiniKube.ApiServer.Tests.Protections.Inline;

public sealed class UnsharedConnectionsTests
{
    /// <summary>Otherwise a tenant could abort its requests to have all their certificate chains verified at once.</summary>
    [Fact]
    public async Task The_handshake_of_a_failed_request_keeps_its_turn()
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => new(new MemoryStream([22])) };
        using var client = new HttpClient(new UnsharedConnections(handler));
        var connect = handler.ConnectCallback;
        List<(Stream Stream, Task Read)> handshakes = [];
        handler.ConnectCallback = async (context, cancellationToken) =>
        {
            Stream stream = await connect(context, cancellationToken);
            handshakes.Add((stream, stream.ReadAsync(new byte[1], CancellationToken.None).AsTask()));
            throw new IOException("the request fails while its handshake computes");
        };

        for (int i = 0; i <= Environment.ProcessorCount; i++)
            await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(new Uri("https://aborted")));

        Assert.Equal((true, false), (handshakes[0].Read.IsCompleted, handshakes[^1].Read.IsCompleted));
        foreach (var (stream, _) in handshakes) await stream.DisposeAsync();
        await Task.WhenAll(handshakes.Select(h => h.Read)).WaitAsync(TimeSpan.FromMinutes(5));
    }
}
