using System.Text;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Kubelet.Tests.Server;

public sealed class SpdyTests
{
    [Fact]
    public void Header_blocks_are_read_one_after_the_other()
    {
        var (writer, reader) = (new SpdyHeaderWriter(), new SpdyHeaderReader());
        foreach (var port in new[] { "80", "8080", "1" })
        {
            var headers = new Dictionary<string, string> { ["streamType"] = "data", ["port"] = port };
            Assert.Equal(new Dictionary<string, string> { ["streamtype"] = "data", ["port"] = port }, reader.Read(writer.Write(headers)));
        }
    }

    [Fact]
    public void A_block_that_refers_to_the_dictionary_is_read()
    {
        // Made by zlib with the preset dictionary and a sync flush: {"host": "status", "port": "80"}.
        var block = Convert.FromHexString(PresetBlock);
        Assert.Equal(new Dictionary<string, string> { ["host"] = "status", ["port"] = "80" }, new SpdyHeaderReader().Read(block));
    }

    [Theory]
    [InlineData("")]
    [InlineData("7801000000")]
    public void A_broken_block_is_refused(string hex) =>
        Assert.Throws<InvalidDataException>(() => new SpdyHeaderReader().Read(Convert.FromHexString(hex)));

    [Fact]
    public async Task A_stream_is_answered_and_its_data_comes_through()
    {
        var wire = new TwoWay([.. SpdyFrame.SynStream(1, new SpdyHeaderWriter().Write(new Dictionary<string, string> { ["port"] = "80" })),
            .. SpdyFrame.Data(1, "hi"u8, true)]);
        using var server = new SpdyServer(wire);
        var opened = (await server.ReceiveAsync(CancellationToken.None))!.Value;
        Assert.Equal((SpdyFrameType.SynStream, "80"), (opened.Frame.Type, opened.Headers["port"]));
        var data = (await server.ReceiveAsync(CancellationToken.None))!.Value.Frame;
        Assert.Equal(("hi", true), (Encoding.ASCII.GetString(data.Payload.Span), data.Fin));
        Assert.Null(await server.ReceiveAsync(CancellationToken.None));
        using var sent = new MemoryStream(wire.Written);
        Assert.Equal(SpdyFrameType.SynReply, (await new SpdyFrameReader(sent).ReadAsync(CancellationToken.None))!.Value.Type);
    }

    [Fact]
    public async Task Frames_survive_the_wire()
    {
        using var wire =
            new MemoryStream([.. SpdyFrame.SynStream(3, [1, 2]), .. SpdyFrame.Data(3, "hello"u8, fin: true),
                .. SpdyFrame.Ping([0, 0, 0, 4])]);
        var reader = new SpdyFrameReader(wire);
        var syn = (await reader.ReadAsync(CancellationToken.None))!.Value;
        Assert.Equal((SpdyFrameType.SynStream, 3u), (syn.Type, syn.StreamId));
        var data = (await reader.ReadAsync(CancellationToken.None))!.Value;
        Assert.Equal((SpdyFrameType.Data, 3u, true, "hello"),
            (data.Type, data.StreamId, data.Fin, Encoding.ASCII.GetString(data.Payload.Span)));
        Assert.Equal(SpdyFrameType.Ping, (await reader.ReadAsync(CancellationToken.None))!.Value.Type);
        Assert.Null(await reader.ReadAsync(CancellationToken.None));
    }

    [Fact]
    public async Task A_large_frame_comes_in_pieces_and_ends_its_stream_with_the_last()
    {
        using var wire = new MemoryStream(SpdyFrame.Data(1, new byte[1_000_000], fin: true));
        var reader = new SpdyFrameReader(wire);
        var (length, ended) = (0, false);
        while (await reader.ReadAsync(CancellationToken.None) is { } piece)
        {
            Assert.False(ended);
            (length, ended) = (length + piece.Payload.Length, piece.Fin);
        }
        Assert.Equal((1_000_000, true), (length, ended));
    }

    [Theory]
    [InlineData("8003000400000004ffffffff")] // settings that announce 4 billion entries
    [InlineData("8003000400ffffffffffffff")] // settings of 16 MiB
    [InlineData("80030001000000020000")] // a new stream without its number
    [InlineData("8003000300000000")] // a reset of nothing
    [InlineData("800300060000000100")] // a ping of one byte
    [InlineData("8003000a0000000400000000")] // an unknown kind
    [InlineData("8002000600000004000000001")] // another version
    [InlineData("800300020000000400000001")] // an answer to a stream that the server never opened
    public async Task A_broken_frame_ends_the_connection(string hex)
    {
        using var server = new SpdyServer(new TwoWay(Convert.FromHexString(hex[..(hex.Length / 2 * 2)])));
        await Assert.ThrowsAsync<InvalidDataException>(() => server.ReceiveAsync(CancellationToken.None));
    }

    [Fact]
    public void A_header_block_that_unpacks_to_too_much_is_refused()
    {
        using var packed = new MemoryStream();
        using (var deflate = new System.IO.Compression.ZLibStream(packed, System.IO.Compression.CompressionLevel.Optimal, leaveOpen: true))
            deflate.Write(new byte[100_000_000]);
        using var reader = new SpdyHeaderReader();
        Assert.Throws<InvalidDataException>(() => reader.Read(packed.ToArray()));
    }

    [Fact]
    public void A_connection_may_open_any_number_of_streams()
    {
        var (writer, reader) = (new SpdyHeaderWriter(), new SpdyHeaderReader());
        var headers = new Dictionary<string, string> { ["streamtype"] = "data", ["port"] = new string('8', 1000) };
        for (var i = 0; i < 5000; i++) Assert.Equal(headers, reader.Read(writer.Write(headers)));
    }

    [Fact]
    public void Sizes_of_a_terminal_are_written_anew()
    {
        var sizes = new MiniKube.Node.Kubelet.Server.TerminalSizes();
        Assert.Null(sizes.ReadLast("{\"Width\":80,"u8));
        Assert.Equal("{\"Width\":80,\"Height\":24}"u8.ToArray(), sizes.ReadLast("\"Height\":24}\n"u8));
        Assert.Equal("{\"Width\":1,\"Height\":0}"u8.ToArray(), sizes.ReadLast("{\"Width\":2}{\"width\":1,\"x\":[]}"u8));
        Assert.Throws<InvalidDataException>(() => sizes.ReadLast("{\"Width\":\"80\"}"u8));
        Assert.Throws<InvalidDataException>(() => new MiniKube.Node.Kubelet.Server.TerminalSizes().ReadLast(new byte[10_000]));
    }

    [Fact]
    public async Task A_session_has_the_streams_that_its_client_asked_for()
    {
        var request = new MiniKube.Node.Kubelet.Server.SessionRequest(["cat"], Stdin: true, Stdout: true, Stderr: false, Tty: false);
        using var server = new SpdyServer(new TwoWay([.. Streams("error", "stdin", "stdout"), .. SpdyFrame.Data(3, "hi"u8, fin: true)]));
        var channels = new MiniKube.Node.Kubelet.Server.SpdyChannels(server);
        await channels.OpenAsync(request, TimeProvider.System, CancellationToken.None);
        var (channel, data) = (await channels.ReceiveAsync(CancellationToken.None))!.Value;
        Assert.Equal((0, "hi"), (channel, Encoding.ASCII.GetString(data.Span)));
        // The end of standard input, told as version 5 of the WebSocket protocol tells it.
        (channel, data) = (await channels.ReceiveAsync(CancellationToken.None))!.Value;
        Assert.Equal((255, 0), (channel, data.Span[0]));
        Assert.Null(await channels.ReceiveAsync(CancellationToken.None));

        using var other = new SpdyServer(new TwoWay(Streams("error", "resize")));
        await Assert.ThrowsAsync<InvalidDataException>(
            () => new MiniKube.Node.Kubelet.Server.SpdyChannels(other).OpenAsync(request, TimeProvider.System, CancellationToken.None));
    }

    private static byte[] Streams(params string[] types)
    {
        var headers = new SpdyHeaderWriter();
        return [.. types.SelectMany(
            (type, i) => SpdyFrame.SynStream((uint)(2 * i + 1), headers.Write(new Dictionary<string, string> { ["streamtype"] = type })))];
    }

    private const string PresetBlock = "78f9e3c6a7c202e50ea4f2009156812572114884c9c200000000ffff";

    /// <summary>Reads what was given and keeps what is written.</summary>
    private sealed class TwoWay(byte[] input) : MemoryStream(input)
    {
        private readonly MemoryStream _written = new();

        public byte[] Written => _written.ToArray();

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            _written.WriteAsync(buffer, cancellationToken);
    }
}
