using MiniKube.ControlPlane.ApiServer.Protections.Connections;

namespace MiniKube.ApiServer.Tests.Protections.Connections;

public sealed class OpenStreamsTests
{
    private const byte Data = 0, Headers = 1, Reset = 3, Ping = 6;

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(10_000)]
    public void A_stream_ends_with_its_response_a_reset_or_its_connection(int piece)
    {
        var (streams, ended) = (new OpenStreams(), new List<int>());
        foreach (byte stream in (byte[])[1, 3, 5, 7, 9])
        {
            streams.Received(Frame(Headers, 1, stream, 0));
            streams.WhenEnded(stream, () => ended.Add(stream));
        }

        byte[] sent = [.. Frame(Headers, 4, 1, 20), .. Frame(Data, 0, 1, 300), .. Frame(Ping, 1, 0, 8), .. Frame(Data, 1, 3, 300),
            .. Frame(Reset, 0, 5, 4), .. Frame(Headers, 5, 7, 0)];
        foreach (byte[] bytes in sent.Chunk(piece))
            streams.Sent(bytes);
        streams.Received(Frame(Reset, 0, 9, 4));
        streams.WhenEnded(9, () => ended.Add(9));
        Assert.Equal([3, 5, 7, 9, 9], ended);

        streams.EndAll();
        Assert.Equal([3, 5, 7, 9, 9, 1], ended);
    }

    private static byte[] Frame(byte type, byte flags, byte stream, int length) =>
        [0, (byte)(length >> 8), (byte)length, type, flags, 0, 0, 0, stream, .. Enumerable.Repeat((byte)1, length)];
}
