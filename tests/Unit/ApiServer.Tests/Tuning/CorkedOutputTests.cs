using System.Net;
using System.Net.Sockets;
using MiniKube.ControlPlane.ApiServer.Tuning;

namespace MiniKube.ApiServer.Tests.Tuning;

public sealed class CorkedOutputTests : IDisposable
{
    private readonly TcpClient _client = new();
    private readonly Socket _server;

    public CorkedOutputTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _client.Connect((IPEndPoint)listener.LocalEndpoint);
        _server = listener.AcceptSocket();
    }

    [Fact]
    public async Task The_records_of_a_write_are_sent_together_and_later_ones_at_once()
    {
        var output = new CorkedOutput(_server);
        byte[] moreThanExpected = [.. Enumerable.Repeat((byte)3, 1000)];
        output.Expect(3);

        await output.WriteAsync(new byte[] { 1, 2 });
        Assert.Equal(0, _client.Available);
        await output.WriteAsync(moreThanExpected);
        await AssertReceivesAsync([1, 2, .. moreThanExpected]);
        await output.WriteAsync(new byte[] { 5 });
        await AssertReceivesAsync([5]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_blocked_write_ends_when_either_side_closes(bool byClient)
    {
        var write = new CorkedOutput(_server).WriteAsync(new byte[64 << 20]);
        Assert.False(write.IsCompleted);

        (byClient ? _client.Client : _server).Dispose();

        Assert.True((await write).IsCompleted);
    }

    [Fact]
    public async Task A_cancelled_write_closes_the_socket()
    {
        using var cancel = new CancellationTokenSource();
        Task write = new CorkedOutput(_server).WriteAsync(new byte[64 << 20], cancel.Token).AsTask();

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write);
        Assert.Throws<ObjectDisposedException>(() => _server.Available);
    }

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
    }

    private async Task AssertReceivesAsync(byte[] expected)
    {
        var received = new byte[expected.Length];
        await _client.GetStream().ReadExactlyAsync(received);
        Assert.Equal(expected, received);
    }
}
