using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;

namespace MiniKube.ApiServer.Tests.Protections.Connections;

public sealed class PacedInputTests
{
    private static readonly byte[] Preface = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8];
    private static readonly byte[] Request = Frame(type: 1, length: 4);
    private static readonly byte[] Body = Frame(type: 0, length: 300);
    private static readonly byte[] Ping = Frame(type: 6, length: 8);
    private readonly Pipe _socket = new();

    [Theory]
    [InlineData(true, false, 1)]
    [InlineData(true, true, 16)]
    [InlineData(false, true, 16)]
    [InlineData(false, false, 4)]
    public async Task A_read_starts_few_requests_and_includes_their_other_frames(bool isCongested, bool isComponent, int requests)
    {
        var input = new PacedInput(_socket.Reader, new ConnectionTurns(() => isCongested)) { IsOfComponent = isComponent };
        await _socket.Writer.WriteAsync((byte[])[.. Preface, .. Ping]);
        Assert.Equal(Preface.Length + Ping.Length, (await ReadAsync(input)).Length);

        await _socket.Writer.WriteAsync(Enumerable.Repeat<byte[]>([.. Request, .. Body, .. Ping], 100).SelectMany(f => f).ToArray());

        for (int read = 0; read < 3; read++)
            Assert.Equal(requests * (Request.Length + Body.Length + Ping.Length), (await ReadAsync(input)).Length);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    public async Task All_bytes_arrive_however_they_are_divided(int piece)
    {
        var input = new PacedInput(_socket.Reader, new ConnectionTurns(() => true));
        byte[] sent = [.. Preface, .. Request, .. Request, .. Body, .. Ping, .. Request, .. Body[..5]];
        var received = new MemoryStream();
        Task copying = input.CopyToAsync(received);

        foreach (byte[] bytes in sent.Chunk(piece))
            await _socket.Writer.WriteAsync(bytes);
        await _socket.Writer.CompleteAsync();

        await copying;
        Assert.Equal(sent, received.ToArray());
    }

    [Theory]
    [InlineData("system:kube-scheduler", "kube-system", true)]
    [InlineData("system:kube-scheduler", "default", false)]
    [InlineData("mallory", "kube-system", false)]
    public async Task Only_the_connection_of_a_leader_for_its_lease_needs_no_turn(string user, string ns, bool isExempt)
    {
        var takesTurns = false;
        var input = new PacedInput(_socket.Reader, new ConnectionTurns(() => takesTurns = true));
        var http = new DefaultHttpContext { Request = { Path = $"/apis/coordination.k8s.io/v1/namespaces/{ns}/leases/a" } };
        http.Features.Set(input);
        new OpenRequests(1 << 20).Count(new Exchange(http, null!) { User = new UserInfo { Name = user, Groups = [UserInfo.Masters] } });
        await _socket.Writer.WriteAsync((byte[])[.. Preface, .. Request]);

        await ReadAsync(input);

        Assert.Equal(isExempt, !takesTurns);
    }

    [Fact]
    public async Task A_flood_of_pings_is_read_in_pieces()
    {
        var input = new PacedInput(_socket.Reader, new ConnectionTurns(() => false));
        await _socket.Writer.WriteAsync((byte[])[.. Preface, .. Enumerable.Repeat(Ping, 1000).SelectMany(f => f)]);

        Assert.Equal(Preface.Length + (64 * Ping.Length), (await ReadAsync(input)).Length);
        Assert.Equal(64 * Ping.Length, (await ReadAsync(input)).Length);
    }

    [Fact]
    public async Task A_read_waits_for_the_rest_of_a_frame_header()
    {
        var input = new PacedInput(_socket.Reader, new ConnectionTurns(() => false));
        await _socket.Writer.WriteAsync((byte[])[.. Preface, .. Ping[..5]]);
        Assert.Equal(Preface, await ReadAsync(input));

        Task<byte[]> next = ReadAsync(input);
        Assert.False(next.IsCompleted);

        await _socket.Writer.WriteAsync(Ping.AsMemory(5));
        Assert.Equal(Ping, await next);
    }

    private static async Task<byte[]> ReadAsync(PacedInput input)
    {
        ReadOnlySequence<byte> buffer = (await input.ReadAsync()).Buffer;
        byte[] bytes = buffer.ToArray();
        input.AdvanceTo(buffer.End);
        return bytes;
    }

    /// <summary>The payload consists of ones, the type of frames that start a request.</summary>
    private static byte[] Frame(byte type, int length) =>
        [0, (byte)(length >> 8), (byte)length, type, 0, 0, 0, 0, 1, .. Enumerable.Repeat((byte)1, length)];
}
