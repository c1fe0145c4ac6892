using System.Buffers;
using System.IO.Pipelines;
using MiniKube.ControlPlane.ApiServer.Http;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class CorkedOutputTests
{
    [Fact]
    public async Task The_records_of_a_write_are_sent_together_and_later_ones_at_once()
    {
        var socket = new Pipe();
        var output = new CorkedOutput(socket.Writer);
        output.Expect(3);

        await output.WriteAsync(new byte[] { 1, 2 });
        Assert.False(socket.Reader.TryRead(out _));
        await output.WriteAsync(new byte[] { 3, 4 });
        Assert.Equal([1, 2, 3, 4], Sent());
        await output.WriteAsync(new byte[] { 5 });
        Assert.Equal([5], Sent());

        byte[] Sent()
        {
            Assert.True(socket.Reader.TryRead(out ReadResult read));
            byte[] bytes = read.Buffer.ToArray();
            socket.Reader.AdvanceTo(read.Buffer.End);
            return bytes;
        }
    }
}
