using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class HandshakeTurnTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Handshakes_wait_only_for_those_with_the_same_host()
    {
        HandshakeStream[] computing = [.. Enumerable.Range(0, HandshakeStream.AtOncePerKey).Select(_ => To("busy"))];
        foreach (var stream in computing) await ReadAsync(stream);
        await using var waiting = To("busy");
        await using var other = To("other");

        var late = ReadAsync(waiting);
        Assert.Equal((false, true), (late.IsCompleted, ReadAsync(other).IsCompleted));

        foreach (var stream in computing) await stream.DisposeAsync();
        await late.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_stream_that_is_disposed_while_it_waits_does_not_keep_its_turn()
    {
        HandshakeStream[] streams = [.. Enumerable.Range(0, 2 * HandshakeStream.AtOncePerKey).Select(_ => To("disposed"))];
        Task[] reads = [.. streams.Select(ReadAsync)];
        foreach (var stream in Enumerable.Reverse(streams)) await stream.DisposeAsync();
        await Task.WhenAll(reads).WaitAsync(Patience);

        await using var next = To("disposed");
        Assert.True(ReadAsync(next).IsCompleted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_small_handshake_waits_for_other_hosts_only_if_they_have_its_key(bool sharesKey)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => new(new MemoryStream([22])) };
        var connect = handler.WithLimitedHandshakes(sharesKey ? _ => "tenant" : null).ConnectCallback!;
        Stream? opened = null;
        handler.ConnectCallback = async (context, cancellationToken) =>
        {
            opened = await connect(context, cancellationToken);
            throw new IOException("the test reads the stream itself");
        };
        using var http = new HttpClient(handler);
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri("https://small")));
        await using var small = Assert.IsType<HandshakeStream>(opened);
        HandshakeStream[] computing = [.. Enumerable.Range(0, HandshakeStream.AtOncePerKey).Select(_ => To("tenant"))];
        foreach (var stream in computing) await ReadAsync(stream).WaitAsync(Patience);

        var read = ReadAsync(small);
        Assert.Equal(sharesKey, !read.IsCompleted);

        foreach (var stream in computing) await stream.DisposeAsync();
        await read.WaitAsync(Patience);
    }

    [Fact]
    public async Task Only_large_handshakes_wait_for_those_with_other_keys()
    {
        byte[] chain = [22, .. new byte[8000]];
        await using HandshakeStream first = new(new MemoryStream(chain), "first"), second = new(new MemoryStream(chain), "second");
        await using var small = To("third");
        await first.ReadExactlyAsync(new byte[chain.Length]);

        var late = second.ReadExactlyAsync(new byte[chain.Length]).AsTask();
        Assert.Equal((false, true), (late.IsCompleted, ReadAsync(small).IsCompleted));

        first.End();
        await late.WaitAsync(Patience);
    }

    private static HandshakeStream To(string host) => new(new MemoryStream([22]), host);

    private static Task<int> ReadAsync(HandshakeStream stream) => stream.ReadAsync(new byte[1]).AsTask();
}
