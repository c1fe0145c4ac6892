using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class HandshakeTurnTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Handshakes_wait_only_for_those_with_the_same_host()
    {
        HandshakeStream[] computing = [.. Enumerable.Range(0, HandshakeStream.AtOncePerHost).Select(_ => To("busy"))];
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
        HandshakeStream[] streams = [.. Enumerable.Range(0, 2 * HandshakeStream.AtOncePerHost).Select(_ => To("disposed"))];
        Task[] reads = [.. streams.Select(ReadAsync)];
        foreach (var stream in Enumerable.Reverse(streams)) await stream.DisposeAsync();
        await Task.WhenAll(reads).WaitAsync(Patience);

        await using var next = To("disposed");
        Assert.True(ReadAsync(next).IsCompleted);
    }

    private static HandshakeStream To(string host) => new(new MemoryStream([22]), host, HandshakeStream.UsualBytes);

    private static Task<int> ReadAsync(HandshakeStream stream) => stream.ReadAsync(new byte[1]).AsTask();
}
